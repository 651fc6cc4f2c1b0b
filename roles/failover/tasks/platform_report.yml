---
- name: Wait until the probe has read back and removed its records
  sutazai.platform.failover_probe:
    state: finished
    completed: "{{ __failover_completed }}"
    wait_seconds: "{{ failover_max_seconds | int + 3 * failover_recovery_timeout_seconds | int }}"
  delegate_to: "{{ __failover_prober }}"
  become: "{{ __failover_prober != 'localhost' }}"
  register: __failover_finished

- name: Fetch the probe's records
  ansible.builtin.fetch:
    src: "{{ __failover_finished.records }}"
    dest: "{{ __failover_results }}/{{ __failover_run }}/records.jsonl"
    flat: true
  delegate_to: "{{ __failover_prober }}"
  when: __failover_prober != 'localhost'

- name: Evaluate the failover probe's records and write the report
  sutazai.platform.failover_check:
    records: "{{ __failover_results }}/{{ __failover_run }}/records.jsonl"
    directory: "{{ __failover_results }}"
    name: "{{ __failover_run }}"
    platform: "{{ platform_name }}"
    component: platform
    fault: "{{ 'seed ' ~ failover_test.seed if failover_test.seed is defined else failover_test.fault | default('schedule') }}"
    client: "{{ __failover_prober }}"
  delegate_to: localhost
  become: false
  register: __failover_verdict

- name: Record the test's failures
  ansible.builtin.set_fact:
    __failover_failures: "{{ __failover_failures | default([]) + __failover_verdict.problems + [__failover_finished.problem] | select }}"
  run_once: true # sets the fact on every host of the play

- name: Print the failover test result
  sutazai.platform.display_text:
    lines: "{{ [__failover_verdict.summary] + __failover_verdict.problems + [__failover_finished.problem, 'Report: ' ~ __failover_verdict.report] | select }}"
