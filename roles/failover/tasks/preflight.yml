---
- name: Fail if failover tests are not allowed on this platform
  ansible.builtin.assert:
    that: failover_allowed | bool
    quiet: true
    fail_msg: >-
      Failover tests are not allowed on this platform ({{ platform_name }}), because platform_failover_tests_allowed isn't true in the inventory. The
      tests kill processes, power off hosts and partition the network. Set the variable to true only where that is acceptable, such as in a lab or in
      staging.

- name: Validate the client host of the failover tests
  sutazai.platform.check_rules:
    role: failover
