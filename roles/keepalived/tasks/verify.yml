---
# In check mode nobody may hold it yet, and then there is nothing to judge.
- name: Verify that exactly one host holds the virtual IP address
  when: not ansible_check_mode
  block:
    - name: Set the deadline of the virtual IP address check
      ansible.builtin.set_fact:
        __keepalived_deadline: "{{ now().timestamp() + keepalived_wait_seconds | int }}"

    - name: Find the hosts that hold the virtual IP address
      ansible.builtin.include_tasks: verify_holders.yml

    - name: Fail unless exactly one host holds the virtual IP address
      ansible.builtin.assert:
        that: __keepalived_everywhere.results | map(attribute='stdout') | select | length == 1
        quiet: true
  rescue:
    - name: Report why the virtual IP address check failed
      ansible.builtin.fail:
        msg: >-
          {{ __keepalived_holders | join(', ') or 'No host' }} {{ 'hold' if __keepalived_holders | length > 1 else 'holds' }} the virtual
          IP address {{ keepalived_virtual_address }} after {{ keepalived_wait_seconds }} s. Exactly one of
          {{ keepalived_members | join(', ') }} must hold it. Check that HAProxy is running on these hosts and that the firewall allows VRRP
          (IP protocol 112) between them. Check the log with journalctl -u keepalived.
      vars:
        __keepalived_holders: >-
          {{ __keepalived_everywhere.results | default([]) | selectattr('stdout', 'defined') | selectattr('stdout') | map(attribute='item') }}
