---
# Deploys the new code, images and variables of one application. Stops if the change needs the playbook applications or site.
#   -e application=shop    the application
#   -e service=api,worker  only these services, and the jobs that they wait for
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__skip_down_hosts: true}

- name: Check that the edge protects the applications' routes
  ansible.builtin.import_playbook: parts/applications/check_routes.yml
  vars: {__routes_of: "{{ application | default('') }}"}

- name: Release an application
  hosts: "{{ ['swarm_managers', 'agents'] | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true # a service must not start while one node lacks its files
  vars:
    __applications_release: {name: "{{ application | default('') }}", services: "{{ service | default(services) | default(none) }}"}
  tasks:
    # The role's own task would hide the errors of the plan and the filter, because it has no_log.
    - name: Check the arguments and the Compose files
      ansible.builtin.assert:
        that:
          - applications_plan | sutazai.platform.application_release(**__applications_release) | length == 1
          - groups['swarm_managers'] | intersect(ansible_play_hosts) | length > 0
        fail_msg: The run includes no Swarm manager. Add a manager to --limit.
        quiet: true
      run_once: true

    - name: Deploy the application's services
      ansible.builtin.import_role:
        name: sutazai.platform.applications

    - name: Wait for the application's routes
      ansible.builtin.import_role:
        name: sutazai.platform.applications
        tasks_from: verify
        rolespec_validate: false # the previous task has validated the variables
