---
- name: Verify that the applications are isolated
  sutazai.platform.application_network:
    policy: "{{ __application_network_policy }}"
    manager: "{{ __application_network_is_manager }}"
    encrypted: "{{ application_network_encrypted }}"
    mtu: "{{ __application_network_mtu }}"
    verify: true
  when: not (ansible_check_mode and __application_network_applied | default({}) is changed) # configure.yml has only reported its changes
