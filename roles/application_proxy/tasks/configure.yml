---
- name: Reject stores that the platform does not have
  ansible.builtin.fail:
    msg: "{{ __application_proxy_problems | join(' ') }}"
  when: __application_proxy_problems | length > 0

- name: Render the store proxy's configuration
  ansible.builtin.set_fact:
    __application_proxy_rendered:
      settings: "{{ __application_proxy_settings }}"
      files: [{path: "{{ __application_proxy_script_file }}", content: "{{ __application_proxy_script }}"}]
  no_log: true

- name: Run the store proxy
  ansible.builtin.include_role:
    name: sutazai.platform.guard
  vars:
    guard_name: applications
    guard_port: "{{ application_proxy_status_port }}"
    guard_rules: []
    guard_settings: "{{ __application_proxy_rendered.settings }}"
    guard_extra_files: "{{ __application_proxy_rendered.files }}"
    guard_settings_secret: true
    guard_tls_ca_file: "{{ application_proxy_tls_ca_file }}"
    guard_tls_cert_file: "{{ application_proxy_tls_cert_file }}"
