---
# On one manager for all. The secrets are in no result that is shown; what is wrong is said by the task after it.
- name: Compare the agent service with the desired specification
  sutazai.platform.swarm_service:
    report_problems: true
  module_defaults:
    sutazai.platform.swarm_service: "{{ __agent_service }}"
  check_mode: true
  no_log: true
  register: __agent_difference
  changed_when: false # it only compares

- name: Fail if the agent service specification is invalid
  ansible.builtin.assert:
    that: __agent_difference.problems | length == 0
    fail_msg: "{{ __agent_difference.problems | join('\n') }}"
    quiet: true

- name: Create or update the agent service
  ansible.builtin.include_tasks: update.yml
  when: __agent_difference.created or __agent_difference.differences | length > 0
