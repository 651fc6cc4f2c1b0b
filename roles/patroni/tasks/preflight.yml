---
- name: Validate the Patroni settings
  sutazai.platform.check_rules:
    role: patroni

- name: Inspect the existing PostgreSQL data on this host
  sutazai.platform.patroni_host_info:
    data_directory: "{{ __patroni_data_directory }}"
    postgresql_version: "{{ __patroni_postgresql_version }}"
    configuration_file: "{{ __patroni_configuration_file }}"
    scope: "{{ patroni_scope }}"
    consul_url: "{{ patroni_consul_url }}"
    members: "{{ __patroni_member_addresses }}"
    port: "{{ patroni_rest_port }}"
    ca_file: "{{ patroni_tls_ca_file }}"
  register: __patroni_host

- name: Fail if existing data conflicts with this cluster
  ansible.builtin.assert:
    that: __patroni_host.healthy
    fail_msg: "{{ __patroni_host.problems | join('\n') }}"
    quiet: true

- name: Fail if a watchdog is required but not available
  ansible.builtin.assert:
    that: patroni_watchdog_mode != 'required' or __patroni_host.watchdog
    fail_msg: >-
      patroni_watchdog_mode is required, but {{ inventory_hostname }} has neither /dev/watchdog nor the softdog kernel module, so it could never
      become the leader. Set patroni_watchdog_mode to automatic, or add a watchdog device to the host.
    quiet: true
