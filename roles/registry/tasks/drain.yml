---
# For one host at a time. Whoever gets an image from here goes on at another host of the registry, or tries again.
- name: Check whether the registry is running
  sutazai.platform.clustered_service:
    name: "{{ __registry_unit }}"
    state: stopped
  check_mode: true
  register: __registry_running

- name: Check that the other registry hosts respond
  ansible.builtin.uri:
    url: "https://{{ '[' ~ __address ~ ']' if ':' in __address else __address }}:{{ registry_port }}/"
    status_code: [200, 503, -1]
    ca_path: "{{ registry_tls_ca_file }}"
    use_proxy: false
  loop: "{{ registry_members | difference([inventory_hostname]) }}"
  register: __registry_others
  when: __registry_running.changed and not ansible_check_mode
  vars:
    __address: "{{ hostvars[item].platform_address }}"

- name: Fail if another registry host is down
  ansible.builtin.assert:
    that: __missing | length == 0
    quiet: true
    fail_msg: >-
      The registry on {{ inventory_hostname }} was not stopped, because the registry on {{ __missing | join(', ') }} does not respond and image pulls
      could fail. Start that registry first with sutazai.platform.registry.
  vars:
    __missing: >-
      {{ __registry_others.results | default([]) | selectattr('status', 'defined') | rejectattr('status', 'equalto', 200)
         | map(attribute='item') | list }}

- name: Stop the registry
  sutazai.platform.clustered_service:
    name: "{{ __registry_unit }}"
    state: stopped
