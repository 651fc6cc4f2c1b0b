---
# Prints what is stopped and how much of each token budget is spent. With one of these arguments, it first sets the stop switch (docs/run/routes.md):
#   -e stop_consumer=billing    -e resume_consumer=billing
#   -e stop_model=assistant     -e resume_model=assistant

- name: Find a reachable worker host
  hosts: "{{ 'agents' | sutazai.platform.existing_groups(groups) }}"
  gather_facts: false
  any_errors_fatal: false
  ignore_unreachable: true
  tasks:
    - name: Fail if --limit is set
      ansible.builtin.assert:
        that: ansible_limit is undefined
        fail_msg: The stop switch applies to the whole platform. Run this playbook without --limit.
        quiet: true

    - name: Check for the command sutazai-usage
      ansible.builtin.stat:
        path: /usr/local/sbin/sutazai-usage
        get_checksum: false
      register: __usage_command

# The manager only provides the agents' variables, so it may be down.
- name: Show or change the use of the models
  hosts: "{{ groups['swarm_managers'] | default([]) | first | default([]) }}"
  become: true
  gather_facts: false
  tasks:
    - name: Run sutazai-usage
      ansible.builtin.include_role:
        name: sutazai.platform.agent
        tasks_from: usage
