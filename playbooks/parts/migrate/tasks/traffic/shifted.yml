---
- name: Read the migration proxy's traffic weight
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - if systemctl is-active --quiet "$0" && test -e "$1"; then cat "$1"; fi
      - "{{ __migration_traffic_unit }}"
      - "{{ __migration_traffic_directory }}/share.map"
  check_mode: false
  changed_when: false  # read-only
  delegate_to: "{{ groups['legacy_gateway'] | first }}"
  register: __migration_weight

- name: Fail if the old gateway still gets requests
  ansible.builtin.assert:
    that: __migration_weight.stdout | default('') == 'share 100'
    quiet: true
    fail_msg: The migration proxy is down, or does not send all requests to the new platform. Run phase 2 with -e migration_repeat=true.

- name: Fail if a rule pins requests to containers that phase 3 stops
  ansible.builtin.assert:
    that: __migration_traffic.flags | selectattr('side', 'eq', 'old') | length == 0
    quiet: true
    fail_msg: "Remove the entries with `side: old` from migration_gateway_flags, and run phase 2 with -e migration_repeat=true."
  when: groups['legacy_docker'] | default([]) | length > 0 and __migration_application | length > 0
