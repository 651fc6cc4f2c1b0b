---
# Injects a fault while a test client writes, and reports lost writes and downtime. See docs/operate/changes.md#test-a-failover.
#   -e failover_component=postgresql -e failover_fault=stop_host
# To run several tests in sequence:
#   -e '{"failover_tests": [{"component": "redis", "fault": "kill_process", "max_gap_seconds": 7}, ...]}'
# To test the whole platform with a seeded schedule:
#   -e '{"failover_tests": [{"component": "platform", "seed": 1, "count": 30, "hold_seconds": 150}]}'
# The first play checks that faults are allowed before it connects to any host.
- name: Check that failover tests are allowed
  hosts: "{{ lookup('sutazai.platform.within_limits', 'clients:consul_servers:rabbitmq:redis:postgresql') }}"
  any_errors_fatal: true
  gather_facts: false
  tasks:
    - name: Check that the inventory allows fault injection
      ansible.builtin.include_role:
        name: sutazai.platform.failover
        tasks_from: preflight

- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__guard_record: false}

- name: Prepare the test client and the cluster members
  hosts: clients:consul_servers:rabbitmq:redis:postgresql
  any_errors_fatal: true
  become: true
  gather_subset: [min, network, hardware, virtual] # what every play gathers, as facts are cached
  roles:
    - sutazai.platform.failover

- name: Run the failover tests
  hosts: clients:consul_servers:rabbitmq:redis:postgresql
  any_errors_fatal: true
  become: true
  gather_facts: false
  vars:
    __failover_tests: >-
      {{ failover_tests | default([{'component': failover_component | default('postgresql'), 'fault': failover_fault | default('none'),
                                    'host': failover_host | default('')}]) }}
  tasks:
    - name: Run each failover test
      ansible.builtin.include_role:
        name: sutazai.platform.failover
        tasks_from: "{{ 'platform' if __component == 'platform' else 'run' }}"
      loop: "{{ __failover_tests }}"
      loop_control:
        loop_var: failover_test
        label: "{{ failover_test.component }}, {{ failover_test.fault | default('schedule') }}"
      # The client, and of the members only those whom a test is about; where there are none, all come to where that is refused.
      # One host runs a platform test, and delegates its tasks.
      when: >-
        inventory_hostname == ansible_play_hosts[0] if __component == 'platform'
        else __failover_tested | length == 0 or inventory_hostname in __failover_tested or 'clients' in group_names
      vars:
        __component: "{{ failover_test.component | default('') }}"
        __failover_tested: "{{ groups[{'consul': 'consul_servers'}[__component] | default(__component)] | default([]) }}"

    - name: Fail if a test lost data, exceeded its time limit or did not recover
      ansible.builtin.assert:
        that: __failover_failures | default([]) | length == 0
        quiet: true
        fail_msg: "{{ __failover_failures | default([]) | join('\n') }}"
        success_msg: "Every test passed."
      run_once: true # noqa: run-once[task] one verdict for all
