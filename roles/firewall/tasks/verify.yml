---
- name: Compare the firewall rules with the inventory
  sutazai.platform.firewall:
    state: "{{ 'present' if firewall_enabled | bool else 'absent' }}"
    policy: "{{ __firewall_policy }}"
  check_mode: true
  changed_when: false # only compares
  register: __firewall_state

- name: Verify that the firewall matches the inventory
  ansible.builtin.assert:
    that: __firewall_state.differences | length == 0
    quiet: true
    fail_msg: "The firewall is out of date: {{ __firewall_state.differences | join('; ') }}. Run the playbook sutazai.platform.firewall."
