---
- name: Read the output of the failed containers
  sutazai.platform.application_tasks_info:
    tasks: "{{ __tasks }}"
    applications: "{{ __applications_plan | selectattr('name', 'in', __applications_failures | map(attribute='item') | list) | list }}"
  register: __applications_output
  when: __tasks | length > 0
  vars:
    __tasks: "{{ __applications_failures | map(attribute='failed_tasks') | flatten }}"

- name: Report why the deployment failed
  ansible.builtin.fail:
    msg: "{{ (__applications_failures | map(attribute='msg') | list + __lines) | join('\n') }}"
  run_once: true # noqa: run-once[task] - stops all hosts with one message
  vars:
    __lines: "{{ ansible_play_hosts | map('extract', hostvars, '__applications_output') | map(attribute='lines', default=[]) | flatten }}"
