---
# Patroni makes its own accounts when it makes the cluster, and never looks at their passwords again.
- name: Create the PostgreSQL users and set their passwords
  community.postgresql.postgresql_user:
    name: "{{ item.name }}"
    password: "{{ item.password | default(omit) }}"
    role_attr_flags: "{{ item.attributes | default([]) | join(',') }}"
    conn_limit: "{{ item.connection_limit | default(omit) }}"
    login_unix_socket: "{{ __patroni_socket_directory }}"
    login_port: "{{ patroni_postgresql_port }}"
    login_user: "{{ patroni_superuser }}"
  loop: >-
    {{ __patroni_accounts + patroni_users | reject('in', __patroni_users_absent) | list + __patroni_history_users + __patroni_agent_memory_users
       + __patroni_metrics_users }}
  loop_control:
    label: "{{ item.name }}"
  delegate_to: "{{ __patroni_cluster.leader }}"
  run_once: true
  become: true
  become_user: postgres
  no_log: true
