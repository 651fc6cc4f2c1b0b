---
- name: Inject the fault, wait, and revert the fault
  sutazai.platform.failover_fault:
    fault: "{{ failover_test.fault }}"
    unit: "{{ failover_test.unit | default(__failover_component.unit) }}"
    percent: "{{ failover_test.percent | default(omit) }}"
    delay_seconds: "{{ failover_test.delay_seconds | default(omit) }}"
    peers: "{{ __failover_peers }}"
    directory: "{{ __failover_component.directory }}"
    hold_seconds: "{{ __failover_hold }}"
    guard_seconds: "{{ failover_guard_seconds }}"
  delegate_to: "{{ __failover_victim }}"
  run_once: true
  register: __failover_on_host
  when: failover_test.fault in __failover_host_faults

- name: Power the hosts off, wait, and power them on
  sutazai.platform.failover_fault:
    fault: "{{ failover_test.fault if failover_test.fault in ['stop_host', 'freeze_host'] else 'stop_hosts' }}"
    hosts: "{{ __failover_stopped }}"
    power_off: "{{ hostvars[__failover_victim][__failover_off] }}"
    power_on: "{{ hostvars[__failover_victim][__failover_on] }}"
    hold_seconds: "{{ __failover_hold }}"
    guard_seconds: "{{ failover_guard_seconds }}"
  delegate_to: localhost
  become: false
  run_once: true
  register: __failover_on_controller
  when: failover_test.fault in __failover_power_faults

- name: Record the start time of the fault
  ansible.builtin.set_fact:
    __failover_began: "{{ now(utc=true).timestamp() }}"
  run_once: true

- name: Switch over the PostgreSQL leader
  ansible.builtin.include_role:
    name: sutazai.platform.patroni
    tasks_from: step_down
  when: failover_test.fault == 'switchover' and inventory_hostname == __failover_victim

- name: Run failover_command on the controller
  ansible.builtin.command:
    argv: "{{ failover_command }}"
    chdir: "{{ lookup('ansible.builtin.env', 'PWD') }}" # where the operator is, and not where the playbook lies
  delegate_to: localhost
  become: false
  run_once: true
  changed_when: true
  when: failover_test.fault == 'command'

- name: Measure the baseline, with no fault injected
  ansible.builtin.pause:
    seconds: "{{ __failover_hold | int }}"
  when: failover_test.fault == 'none'

- name: Record the fault and its timestamps
  ansible.builtin.set_fact:
    __failover_done: >-
      {{ __failover_on_host if failover_test.fault in __failover_host_faults
         else __failover_on_controller if failover_test.fault in __failover_power_faults
         else {'what': __failover_what, 'injected_at': __failover_began | float, 'undone_at': now(utc=true).timestamp()} }}
  vars:
    __failover_what: "{{ {'switchover': 'planned switchover', 'command': failover_command | join(' '), 'none': 'no fault'}[failover_test.fault] }}"
  run_once: true
