---
# A user that owns something can't be removed. So databases go before users, and users when what stays has its new owner.
- name: Drop the databases that are marked absent
  community.postgresql.postgresql_db:
    name: "{{ item.name }}"
    state: absent
    login_unix_socket: "{{ __patroni_socket_directory }}"
    login_port: "{{ patroni_postgresql_port }}"
    login_user: "{{ patroni_superuser }}"
  loop: "{{ __patroni_databases_absent }}"
  loop_control:
    label: "{{ item.name }}"
  delegate_to: "{{ __patroni_cluster.leader }}"
  run_once: true
  become: true
  become_user: postgres

- name: Manage the PostgreSQL users on the leader
  ansible.builtin.import_tasks: users.yml

- name: Manage the databases and partitioned tables on the leader
  delegate_to: "{{ __patroni_cluster.leader }}"
  run_once: true
  become: true
  become_user: postgres
  module_defaults:
    community.postgresql.postgresql_db: &login
      login_unix_socket: "{{ __patroni_socket_directory }}"
      login_port: "{{ patroni_postgresql_port }}"
      login_user: "{{ patroni_superuser }}"
    community.postgresql.postgresql_ext: *login
    community.postgresql.postgresql_membership: *login
    sutazai.platform.postgresql_partition: *login
    sutazai.platform.postgresql_additions: *login
  block:
    - name: Grant pg_monitor to the exporter's user
      community.postgresql.postgresql_membership:
        groups: [pg_monitor]
        target_roles: "{{ __patroni_metrics_users | map(attribute='name') }}"
        fail_on_role: "{{ not ansible_check_mode }}"
        login_db: postgres
      when: __patroni_metrics_users | length > 0

    - name: Create the databases
      community.postgresql.postgresql_db:
        name: "{{ item.name }}"
        owner: "{{ item.owner | default(omit) }}"
        encoding: "{{ item.encoding | default('UTF8') }}"
        conn_limit: "{{ item.connection_limit | default(omit) }}"
      loop: "{{ patroni_databases | reject('in', __patroni_databases_absent) | list }}"
      loop_control:
        label: "{{ item.name }}"
      register: __patroni_databases_made

    - name: Create the PostgreSQL extensions
      community.postgresql.postgresql_ext:
        login_db: "{{ item.0.name }}"
        name: "{{ item.1 }}"
      loop: "{{ patroni_databases | reject('in', __patroni_databases_absent) | list | subelements('extensions', skip_missing=true) }}"
      loop_control:
        label: "{{ item.1 }} in {{ item.0.name }}"
      when: not (ansible_check_mode and __patroni_databases_made is changed)

    - name: Create the partitioned tables and their partitions
      sutazai.platform.postgresql_partition:
        login_db: "{{ item.database }}"
        schema: "{{ item.schema | default(omit) }}"
        table: "{{ item.table }}"
        owner: "{{ item.owner | default(omit) }}"
        columns: "{{ item.columns | default(omit) }}"
        primary_key: "{{ item.primary_key | default(omit) }}"
        key: "{{ item.key }}"
        partitions: "{{ item.partitions | default(omit) }}"
        rule: "{{ item.rule | default(omit) }}"
        gaps: "{{ item.gaps | default(omit) }}"
        default_partition: "{{ item.default_partition | default(omit) }}"
        convert: "{{ item.convert | default(omit) }}"
        convert_drop_old: "{{ item.convert_drop_old | default(omit) }}"
      loop: "{{ patroni_partitioned_tables + __patroni_history_extra_tables }}"
      loop_control:
        label: "{{ item.table }} in {{ item.database }}"
      when: not (ansible_check_mode and __patroni_databases_made is changed)

    - name: Add the column, indexes and privileges for the task history
      sutazai.platform.postgresql_additions:
        login_db: "{{ item.database }}"
        schema: "{{ item.schema | default(omit) }}"
        table: "{{ item.table }}"
        columns: "{{ item.added_columns | default([{'name': 'task_id', 'type': 'uuid'}]) }}"
        indexes: "{{ item.indexes | default(__patroni_task_indexes) }}"
        privileges: "{{ __patroni_history_rights }}"
      vars:
        __patroni_task_indexes:
          - {name: "{{ item.table }}_task", columns: [task_id, tenant_id], unique: true}
          - {name: "{{ item.table }}_agent", columns: [tenant_id, agent_id, id]}
      loop: "{{ __patroni_history_tables + __patroni_history_extra_tables }}"
      loop_control:
        label: "{{ item.table }} in {{ item.database }}"
      when: not (ansible_check_mode and __patroni_databases_made is changed)

- name: Create the database for agent memory
  ansible.builtin.import_tasks: agent_memory.yml
  when: __patroni_agent_memory

- name: Drop the users that are marked absent
  community.postgresql.postgresql_user:
    name: "{{ item }}"
    state: absent
    login_unix_socket: "{{ __patroni_socket_directory }}"
    login_port: "{{ patroni_postgresql_port }}"
    login_user: "{{ patroni_superuser }}"
  loop: "{{ __patroni_users_absent | map(attribute='name') | list }}"
  delegate_to: "{{ __patroni_cluster.leader }}"
  run_once: true
  become: true
  become_user: postgres
