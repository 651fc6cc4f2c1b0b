---
- name: Create Patroni's Consul ACL token
  sutazai.platform.consul_cluster:
    url: "{{ patroni_consul_url }}"
    token: "{{ patroni_consul_management_token }}"
    policies: "{{ __patroni_consul_policies }}"
    tokens: "{{ __patroni_consul_tokens }}"
    reissue_before: "{{ patroni_reissue_consul_token_before }}"
    retire_former: "{{ patroni_retire_former_consul_token }}"
  delegate_to: "{{ patroni_consul_api_host }}"
  run_once: true
  register: __patroni_consul
  no_log: true
  when: patroni_consul_acl

- name: Set up the proxy for Patroni's Consul queries
  ansible.builtin.include_role:
    name: sutazai.platform.guard
  vars:
    guard_name: patroni-consul
    guard_rules: []
    guard_port: "{{ patroni_consul_proxy_port }}"
    guard_settings: "{{ __patroni_consul_settings }}"
    guard_tls_ca_file: "{{ patroni_tls_ca_file }}"
    guard_tls_cert_file: "{{ patroni_tls_cert_file }}"
    guard_tls_group: "{{ patroni_tls_group }}"
    guard_tls_reload_directory: "{{ patroni_tls_reload_directory }}"
  when: patroni_consul_servers | length > 0

- name: Install Patroni's systemd drop-in and hook scripts
  sutazai.platform.files:
    files:
      - {path: "{{ __patroni_drop_in | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __patroni_role_change | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __patroni_role_change_directory }}", state: directory, mode: "0755"}
      - path: "{{ __patroni_drop_in }}"
        content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"
      - path: "{{ __patroni_drop_in | dirname }}/sutazai-reload.conf" # a change of this file needs no restart
        content: "{{ lookup('sutazai.platform.template', 'reload.conf.j2') }}"
      - path: "{{ __patroni_role_change }}"
        content: "{{ lookup('ansible.builtin.file', 'patroni-role-change') }}"
        mode: "0755"
      - path: "{{ __patroni_archive_get }}"
        content: "{{ lookup('ansible.builtin.file', 'patroni-archive-get') }}"
        mode: "0755"
      - path: "{{ patroni_tls_reload_directory }}/patroni"
        content: "{{ lookup('ansible.builtin.file', 'reload-certificates') }}"
        mode: "0755"
    look_for: ["{{ __patroni_fill_unit }}.path"]
  register: __patroni_files

# The last file: from now on the unit may start.
- name: Write Patroni's configuration
  sutazai.platform.files:
    files:
      - path: "{{ __patroni_configuration_file }}"
        content: "{{ lookup('sutazai.platform.template', 'config.yml.j2') }}"
        owner: postgres
        group: postgres
        mode: "0600"
  no_log: true
