---
- name: Load the variables for this Debian release
  ansible.builtin.include_vars: "debian-{{ ansible_facts['distribution_major_version'] }}.yml"

- name: Check whether the PostgreSQL cluster is running
  sutazai.platform.patroni_cluster_info:
    members: "{{ __patroni_member_addresses }}"
    port: "{{ patroni_rest_port }}"
    ca_file: "{{ patroni_tls_ca_file }}"
  register: __patroni_cluster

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

- name: Fail if the restore would overwrite data without confirmation
  ansible.builtin.assert:
    that: not __patroni_host.data_present and __patroni_cluster.leader | length == 0
    fail_msg: >-
      Nothing was restored or changed.
      {{ (__patroni_cluster.leader ~ ' is the leader of a running cluster.') if __patroni_cluster.leader else 'The cluster has no leader.' }}
      {{ inventory_hostname }} has
      {{ ('the data of cluster ' ~ (__patroni_host.system_identifier or '(unknown)')) if __patroni_host.data_present else 'no data' }} in
      {{ __patroni_data_directory }}. A restore replaces the data on every member, and all writes after the restore target are lost. Take a backup
      first if you may need the current data. To confirm, run again with -e restore_replace_data=true (role variable: patroni_restore_replace_data).
    quiet: true
  when: not patroni_restore_replace_data | bool

# The restored member cannot become the leader without Consul.
- name: Check that Consul has a leader before the restore
  ansible.builtin.uri:
    url: "{{ patroni_consul_url }}/v1/status/leader"
    use_proxy: false
  register: __patroni_consul_leader
  check_mode: false
  failed_when: __patroni_consul_leader.json | default('') | length == 0
