---
- name: Manage the applications' databases
  run_once: true
  vars:
    # Not a fact with no_log, which would hide the message about a wrong setting.
    __application_postgresql_databases: >-
      {{ application_postgresql_applications | sutazai.platform.application_databases(application_postgresql_max_connections | int) }}
  block:
    - name: Validate the applications' PostgreSQL settings
      ansible.builtin.set_fact:
        __application_postgresql_needed: "{{ __application_postgresql_databases | length > 0 }}"
        __application_postgresql_pgvector: >-
          {{ 'vector' in (__application_postgresql_databases + __application_postgresql_databases | map(attribute='additional_databases', default=[]) | flatten)
             | map(attribute='extensions', default=[]) | flatten and not __application_postgresql_bookworm }}

    # Also with --limit, because any member can become the leader.
    - name: Install pgvector on every member
      sutazai.platform.packages:
        name: [postgresql-17-pgvector]
      delegate_to: "{{ item }}"
      loop: "{{ application_postgresql_members | reject('in', groups['postgresql_removed'] | default([]) + groups['platform_down'] | default([])) | list }}"
      when: __application_postgresql_pgvector

    - name: Find the Patroni leader
      sutazai.platform.patroni_cluster_info:
        members: "{{ __application_postgresql_member_addresses }}"
        port: "{{ application_postgresql_patroni_port }}"
        ca_file: "{{ application_postgresql_tls_ca_file }}"
        wait_for: leader
        wait_seconds: "{{ application_postgresql_health_timeout_seconds }}"
      register: __application_postgresql_cluster
      # In check mode, a new cluster does not exist yet.
      failed_when: __application_postgresql_cluster is failed or not (__application_postgresql_cluster.leader or ansible_check_mode)
      when: __application_postgresql_needed

    - name: Create or delete the roles and databases on the leader
      sutazai.platform.application_databases:
        databases: "{{ __application_postgresql_databases }}"
        expected_extensions: "{{ ['vector'] if __application_postgresql_pgvector else [] }}"
        reserved_connections: "{{ application_postgresql_reserved_connections }}"
        login_port: "{{ application_postgresql_server_port }}"
        login_user: "{{ application_postgresql_superuser }}"
      delegate_to: "{{ __application_postgresql_cluster.leader | default(inventory_hostname, true) }}"
      become: true
      become_user: postgres
      when: __application_postgresql_cluster.leader | default('') | length > 0
