---
- name: Load the variables for this Debian release
  ansible.builtin.include_vars: "debian-{{ ansible_facts['distribution_major_version'] }}.yml"

- name: Find the Patroni leader
  sutazai.platform.patroni_cluster_info:
    members: "{{ __patroni_member_addresses }}"
    port: "{{ patroni_rest_port }}"
    ca_file: "{{ patroni_tls_ca_file }}"
    synchronous: false
  register: __patroni_cluster
  run_once: true

- name: Read Patroni's dynamic configuration
  sutazai.platform.patroni_config:
    members: "{{ __patroni_member_addresses }}"
    prefer: "{{ __patroni_cluster.leader }}"
    port: "{{ patroni_rest_port }}"
    ca_file: "{{ patroni_tls_ca_file }}"
  register: __patroni_config
  run_once: true

- name: Read users, databases and extensions from the leader
  delegate_to: "{{ __patroni_cluster.leader or inventory_hostname }}"
  run_once: true
  become: true
  become_user: postgres
  module_defaults:
    community.postgresql.postgresql_query:
      login_unix_socket: "{{ __patroni_socket_directory }}"
      login_port: "{{ patroni_postgresql_port }}"
      login_user: "{{ patroni_superuser }}"
  block:
    - name: Read users and databases
      community.postgresql.postgresql_query:
        login_db: postgres
        query: "{{ lookup('ansible.builtin.file', 'export.sql') }}"
        named_args:
          own_accounts: "{{ ([patroni_rewind_user, patroni_replication_user, patroni_superuser, 'pgbouncer_auth', __patroni_agent_memory_name]
                            + ['sutazai_metrics'] + __patroni_history_users | map(attribute='name') | list) | join(',') }}"
      register: __patroni_objects

    - name: Read the extensions of each database
      community.postgresql.postgresql_query:
        login_db: "{{ item.name }}"
        query: SELECT extname FROM pg_extension WHERE extname <> 'plpgsql' ORDER BY 1
      loop: "{{ __patroni_objects.query_result[0].databases }}"
      loop_control:
        label: "{{ item.name }}"
      register: __patroni_extensions

# Passwords can't be read back: each user's is to be added from where the secrets are kept.
- name: Export the running configuration as role variables
  ansible.builtin.set_fact:
    patroni_export:
      patroni_ttl_seconds: "{{ __patroni_config.config.ttl }}"
      patroni_loop_wait_seconds: "{{ __patroni_config.config.loop_wait }}"
      patroni_retry_timeout_seconds: "{{ __patroni_config.config.retry_timeout }}"
      patroni_primary_start_timeout_seconds: "{{ __patroni_config.config.primary_start_timeout | default(300) }}"
      patroni_maximum_lag_on_failover_bytes: "{{ __patroni_config.config.maximum_lag_on_failover | default(1048576) }}"
      patroni_failsafe_mode: "{{ __patroni_config.config.failsafe_mode | default(false) }}"
      patroni_synchronous_mode: >-
        {{ 'quorum' if __patroni_config.config.synchronous_mode | default(false) == 'quorum'
           else (__patroni_config.config.synchronous_mode | default(false) | bool) | ternary('on', 'off') }}
      patroni_synchronous_mode_strict: "{{ __patroni_config.config.synchronous_mode_strict | default(false) }}"
      patroni_synchronous_node_count: "{{ __patroni_config.config.synchronous_node_count | default(1) }}"
      patroni_slots: "{{ __patroni_config.config.slots | default({}) }}"
      patroni_member_slots_ttl_minutes: "{{ __patroni_config.config.member_slots_ttl | default('30min') | regex_replace('min$', '') | int }}"
      patroni_ignore_slots: "{{ __patroni_config.config.ignore_slots | default([]) }}"
      patroni_max_connections: "{{ __patroni_config.config.postgresql.parameters.max_connections | default(100) }}"
      patroni_parameters: "{{ __patroni_live_parameters }}"
      patroni_users: "{{ __patroni_objects.query_result[0].users }}"
      patroni_databases: "{{ __patroni_live_databases }}"
  vars:
    __patroni_live_databases: >-
      {%- set databases = [] -%}
      {%- for found in __patroni_extensions.results | default([]) -%}
      {%- set extensions = found.query_result | map(attribute='extname') | list -%}
      {%- set _ = databases.append(found.item | combine({'extensions': extensions} if extensions else {})) -%}
      {%- endfor -%}
      {{ databases }}
    __patroni_live_parameters: >-
      {{ __patroni_config.config.postgresql.parameters | default({}) | dict2items | rejectattr('key', 'equalto', 'max_connections')
         | reject('in', __patroni_parameters_default | dict2items) | items2dict }}
