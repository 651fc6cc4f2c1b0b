---
# One test. Every host of the play takes part, the client and the members; what is done once is delegated.
- name: Check that failover tests are allowed
  ansible.builtin.import_tasks: preflight.yml

- name: Validate the failover test
  ansible.builtin.assert:
    that: item.holds
    fail_msg: "{{ item.otherwise }}"
    quiet: true
  loop:
    - holds: "{{ __failover_members | length > 0 }}"
      otherwise: >-
        Cannot test {{ failover_test.component }}: the group {{ __failover_component.group }} has no hosts.
        Add hosts to the group, or test another component.
    - holds: "{{ failover_test.fault not in __failover_power_faults or __failover_powerless | length == 0 }}"
      otherwise: >-
        The fault type {{ failover_test.fault }} requires {{ __failover_off }} and {{ __failover_on }}. Set both in the inventory for
        {{ __failover_powerless | join(', ') }}.
    - holds: >-
        {{ failover_test.fault not in ['cut_link', 'one_way_loss']
           or failover_test.host | default('', true) | length > 0 and failover_test.peer | default('') in groups['all'] | difference([failover_test.host]) }}
      otherwise: The fault type {{ failover_test.fault }} requires the keys host and peer. Set them to two different hosts.
    - holds: "{{ failover_test.fault != 'switchover' or failover_test.component == 'postgresql' }}"
      otherwise: The fault type switchover supports only postgresql, not {{ failover_test.component }}. Choose another fault.
    - holds: "{{ failover_test.fault != 'command' or failover_command | length > 0 }}"
      otherwise: The fault type 'command' requires failover_command, which is empty. Set it to a list of arguments.
    - holds: "{{ not failover_test.host | default('') or failover_test.host in __failover_members }}"
      otherwise: >-
        The target host {{ failover_test.host | default('') }} is not in the group {{ __failover_component.group }}. Choose a host of this group in
        failover_host, or in the host key of the failover_tests entry. If you set no host, the test targets the leader.
  loop_control:
    label: "{{ 'passed' if item.holds else item.otherwise | truncate(60) }}"
  when: not item.holds
  run_once: true

- name: Generate the name of the test run
  ansible.builtin.set_fact:
    __failover_run: "{{ failover_test.component }}_{{ now(utc=true).strftime('%Y%m%dt%H%M%S') }}"
    __failover_slots: ""
    __failover_queue_leader: ""
    __failover_unhealthy: ""
    __failover_done: {}
  run_once: true

- name: Check that the cluster is healthy before the test
  ansible.builtin.include_tasks: cluster.yml
  vars:
    __failover_wait: 30

- name: Run the failover test
  when: not ansible_check_mode
  block:
    - name: Start the probe
      ansible.builtin.include_tasks: probe.yml
    - name: Run the write load before the fault is injected
      ansible.builtin.pause:
        seconds: "{{ failover_before_seconds }}"
    - name: Inject the fault
      ansible.builtin.include_tasks: fault.yml
    - name: Wait for the cluster to recover
      ansible.builtin.include_tasks: heal.yml
    - name: Run the write load after the cluster has recovered
      ansible.builtin.pause:
        seconds: "{{ failover_after_seconds }}"
    - name: Stop the probe and write the report
      ansible.builtin.include_tasks: report.yml
  always:
    - name: Stop the probe
      sutazai.platform.failover_probe:
        state: stopped
        run: "{{ __failover_run }}"
        directory: "{{ __failover_directory }}"
      delegate_to: "{{ failover_client }}"
      run_once: true
