---
- name: Load the isolation rules and create the networks
  sutazai.platform.application_network:
    policy: "{{ __application_network_policy }}"
    manager: "{{ __application_network_is_manager }}"
    encrypted: "{{ application_network_encrypted }}"
  register: __application_network_found # also if skipped, so that a result of preflight.yml is used only once
  when: not __application_network_is_current
