---
# Deploys the applications' services. stores.yml must run first, because it groups the hosts.
- name: Deploy the applications to the Swarm
  hosts: &nodes "{{ ['applications_on_swarm_managers', 'applications_on_agents'] | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true # a service must not start while one node lacks its files
  roles:
    - role: sutazai.platform.applications
      tags: &services [applications, application_services]

- name: Verify the applications' services
  ansible.builtin.import_playbook: ../verify.yml
  vars: {verify_role: applications, verify_hosts: *nodes}
  tags: *services
