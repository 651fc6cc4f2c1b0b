---
# Gives the agents the managers' CA bundle. Imported by ca.yml.
- name: Update the agents
  hosts: swarm_managers:&rotate_secrets_ca
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Replace the containers that have an outdated CA bundle
      ansible.builtin.include_role:
        name: sutazai.platform.agent
        tasks_from: rotate
      vars:
        agent_rotate_stores: "{{ __rotate_stores }}"
        agent_rotate_keep_previous: "{{ __rotate_keep_previous | default(false) }}"
