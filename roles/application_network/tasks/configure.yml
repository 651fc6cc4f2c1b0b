---
- name: Load the isolation rules and create the networks
  sutazai.platform.application_network:
    policy: "{{ __application_network_policy }}"
    manager: "{{ __application_network_is_manager }}"
    encrypted: "{{ application_network_encrypted }}"
  when: __application_network_found.differences | length > 0
