---
- name: Read the applications
  ansible.builtin.import_tasks: stores.yml
  when: __application_postgresql_stores is not defined

# PgBouncer closes connections to a replica, so a result comes from the leader.
- name: Run a test query in each database through its application's PgBouncer
  community.postgresql.postgresql_query:
    login_unix_socket: "{{ __application_postgresql_socket_directory }}/{{ item.gateway }}"
    login_user: "{{ __application_postgresql_stores[item.gateway].client_user }}"
    login_password: "{{ __application_postgresql_stores[item.gateway].client_password }}"
    login_db: "{{ item.database }}"
    query: SELECT 1
  loop: >-
    {%- set found = [] -%}
    {%- for gateway, store in __application_postgresql_stores.items() -%}
    {%- for name in store.databases %}{% set _ = found.append({'gateway': gateway, 'database': name}) %}{% endfor -%}
    {%- endfor -%}
    {{ found }}
  register: __application_postgresql_query
  until: __application_postgresql_query is succeeded
  retries: "{{ 0 if ansible_check_mode else application_postgresql_health_timeout_seconds | int // 5 }}"
  delay: 5
  when: not (ansible_check_mode and __application_postgresql_pending)
  vars:
    # In check mode, main.yml has not started a new PgBouncer or given it new credentials.
    __application_postgresql_pending: >-
      {{ __application_postgresql_service | default({}) is changed or __application_postgresql_written | default({}) is changed }}
