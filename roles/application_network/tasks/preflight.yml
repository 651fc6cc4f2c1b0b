---
- name: Compare the applications' networks with the inventory
  sutazai.platform.application_network:
    policy: "{{ __application_network_policy }}"
    manager: "{{ __application_network_is_manager }}"
    encrypted: "{{ application_network_encrypted }}"
    address: "{{ platform_address }}"
  check_mode: true
  diff: false
  changed_when: false # configure.yml makes the change
  register: __application_network_found
