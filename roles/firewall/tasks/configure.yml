---
- name: Apply the firewall rules and test a new SSH connection
  sutazai.platform.firewall:
    state: "{{ 'present' if firewall_enabled | bool else 'absent' }}"
    policy: "{{ __firewall_policy }}"
    rollback_seconds: "{{ firewall_rollback_seconds }}"
  when: __firewall_found is reachable and __firewall_found.differences | length > 0
