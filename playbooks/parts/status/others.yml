---
# Asks every host about the components that no other play of status.yml has asked about: those that speak for themselves host by host
# (meta/components.yml), by their first role's verify. Imported by status.yml, which groups the hosts that answer.
- name: Check the remaining components
  hosts: "{{ 'status_up_all' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_subset: [min, network, hardware, virtual] # what every play gathers, as facts are cached
  any_errors_fatal: false
  vars:
    agent_verify_seconds: 0
    __status_unasked: >-
      {{ groups | sutazai.platform.roles_with('verify', inventory_hostname) | selectattr('speaks', 'equalto', 'each')
         | rejectattr('component', 'in', __status_said | default({}) | list) | list }}
  tasks:
    - name: Disable retries in the health checks
      ansible.builtin.set_fact:
        "{{ status_of.role }}_wait_seconds": 0 # noqa: var-naming[no-jinja] the name follows from the role's
      loop: "{{ __status_unasked }}"
      loop_control: {loop_var: status_of, label: "{{ status_of.role }}"}
    - name: Query the health of each remaining component
      ansible.builtin.include_tasks: ../tasks/status_ask.yml
      vars:
        status_component: "{{ status_of.component }}"
        status_role: "{{ status_of.role }}"
        status_says: {}
      loop: "{{ __status_unasked }}"
      loop_control: {loop_var: status_of, label: "{{ status_of.component }}"}
