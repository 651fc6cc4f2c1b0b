---
- name: Wait until the stopped hosts are reachable again
  ansible.builtin.wait_for_connection:
    timeout: "{{ failover_recovery_timeout_seconds }}"
    sleep: 1
  delegate_to: "{{ item }}"
  loop: "{{ __failover_stopped | map(attribute='name') if failover_test.fault in __failover_power_faults else [] }}"
  run_once: true

# Asked at once, a cluster that hasn't noticed yet would call itself healthy.
- name: Wait for the cluster to detect the fault
  ansible.builtin.pause:
    seconds: "{{ failover_settle_seconds }}"

- name: Wait until the cluster is healthy, and record any failure
  block:
    - name: Check the cluster health
      ansible.builtin.include_tasks: cluster.yml
      vars:
        __failover_wait: "{{ failover_recovery_timeout_seconds }}"
  rescue:
    - name: Record the failed health check
      ansible.builtin.set_fact:
        __failover_unhealthy: "{{ ansible_failed_result.msg | default('') | string | trim }}" # empty on hosts that only stop with the others

- name: Record the recovery time
  ansible.builtin.set_fact:
    __failover_healed: "{{ now(utc=true).timestamp() }}"
    __failover_sick: "{{ ansible_play_hosts_all | map('extract', hostvars, '__failover_unhealthy') | select | unique | list }}"
  run_once: true
