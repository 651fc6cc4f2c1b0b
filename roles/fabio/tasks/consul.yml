---
- name: Write the script of the applications' relay
  sutazai.platform.files:
    files:
      - {path: "{{ __fabio_relay_script_file | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __fabio_relay_script_file }}", content: "{{ __fabio_relay_script }}"}
  when: __fabio_has_applications

- name: Set up the proxy for Fabio's Consul queries
  ansible.builtin.include_role:
    name: sutazai.platform.guard
  vars:
    guard_name: fabio-consul
    guard_rules: []
    guard_port: "{{ fabio_consul_port }}"
    guard_settings: "{{ __fabio_consul_settings }}"
