---
- name: Compare the applications' networks with the inventory
  sutazai.platform.application_network:
    policy: "{{ __application_network_policy }}"
    manager: "{{ __application_network_is_manager }}"
    encrypted: "{{ application_network_encrypted }}"
  check_mode: true
  changed_when: false # only compares
  register: __application_network_state

- name: Verify that the applications are isolated
  ansible.builtin.assert:
    that: __application_network_state.differences | length == 0
    quiet: true
    fail_msg: >-
      The applications' networks are out of date: {{ __application_network_state.differences | join('; ') }}.
      Run the playbook sutazai.platform.applications.
