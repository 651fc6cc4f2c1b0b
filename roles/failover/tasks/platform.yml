---
- name: Check that failover tests are allowed
  ansible.builtin.import_tasks: preflight.yml

- name: Fail if the platform has no API
  ansible.builtin.assert:
    that: groups[item] | default([]) | length > 0
    quiet: true
    fail_msg: "Cannot test the platform: the group {{ item }} has no hosts. Add hosts to the group, or test one component."
  loop: [load_balancers, agents, consul_servers]

- name: Create the schedule of faults
  ansible.builtin.set_fact:
    __failover_run: "{{ failover_test.report | default('platform_' ~ now(utc=true).strftime('%Y%m%dt%H%M%S')) }}"
    __failover_steps: >-
      {{ [] if failover_test.report is defined else failover_test | sutazai.platform.failover_schedule(
           groups['all'] | reject('in', __failover_outsiders), hostvars, groups, __failover_units | combine(failover_units), failover_hold_seconds) }}
    __failover_completed: false

- name: Print the schedule of faults
  sutazai.platform.display_text:
    lines: "{{ ['Run: ' ~ __failover_run] + __failover_steps | map(attribute='label') }}"

- name: Check that the hosts support each fault
  ansible.builtin.include_tasks: platform_inject.yml
  vars: {__failover_check_only: true}
  loop: "{{ __failover_steps }}"
  loop_control: {loop_var: __failover_step, label: "{{ __failover_step.label }}"}

- name: Run the platform test
  when: not ansible_check_mode
  module_defaults:
    sutazai.platform.failover_probe:
      run: "{{ __failover_run }}"
      directory: "{{ __failover_results ~ '/' ~ __failover_run if __failover_prober == 'localhost' else __failover_directory }}"
      wait_seconds: "{{ failover_recovery_timeout_seconds }}"
      steady_seconds: "{{ failover_steady_seconds }}"
  block:
    - name: Start the platform probe
      ansible.builtin.include_tasks: platform_probe.yml
      when: __failover_steps | length > 0

    - name: Run the schedule, and write the report even if a task fails
      block:
        # The first entry has no fault, and checks the platform before the test.
        - name: Inject each fault, and wait for the platform to recover
          ansible.builtin.include_tasks: platform_step.yml
          loop: "{{ [{'label': 'baseline'}] + __failover_steps if __failover_steps else [] }}"
          loop_control: {loop_var: __failover_step, label: "{{ __failover_step.label }}"}

        - name: Record that the schedule is complete
          ansible.builtin.set_fact:
            __failover_completed: "{{ __failover_steps | length > 0 }}"
      always:
        - name: Stop the probe and write the report
          ansible.builtin.import_tasks: platform_report.yml
