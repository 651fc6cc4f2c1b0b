---
- name: Set up PgBouncer's authentication query on the leader
  delegate_to: "{{ __pgbouncer_cluster.leader }}"
  run_once: true
  become: true
  become_user: postgres
  module_defaults:
    community.postgresql.postgresql_user: &login
      login_unix_socket: "{{ __pgbouncer_socket_directory }}"
      login_port: "{{ pgbouncer_postgresql_port }}"
      login_user: "{{ pgbouncer_postgresql_superuser }}"
    community.postgresql.postgresql_query: *login
  block:
    - name: Create PgBouncer's authentication user
      community.postgresql.postgresql_user:
        name: "{{ pgbouncer_auth_user }}"
        password: "{{ pgbouncer_auth_password }}"
        role_attr_flags: NOSUPERUSER,NOCREATEDB,NOCREATEROLE,NOREPLICATION,NOBYPASSRLS
      register: __pgbouncer_auth_user_made
      no_log: true

    # Without auth_dbname (PgBouncer before 1.19) the look-up happens in the database that the client asks for.
    - name: List the databases that need the authentication function
      community.postgresql.postgresql_query:
        login_db: postgres
        query: >-
          SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate
          AND datdba NOT IN (SELECT member FROM pg_auth_members WHERE roleid = to_regrole('sutazai_applications')) ORDER BY 1
      register: __pgbouncer_live_databases
      when: __pgbouncer_version is version('1.19', '<')

    - name: Check the installed version of the authentication function
      community.postgresql.postgresql_query:
        login_db: "{{ item }}"
        query: SELECT obj_description(to_regprocedure('pgbouncer.get_auth(text)'), 'pg_proc') AS digest
      loop: >-
        {{ [pgbouncer_auth_database] if __pgbouncer_version is version('1.19', '>=')
           else __pgbouncer_live_databases.query_result | map(attribute='datname') | list }}
      register: __pgbouncer_auth_function

    - name: Create or update the authentication function
      community.postgresql.postgresql_query:
        login_db: "{{ item.item }}"
        query: |
          {{ lookup('sutazai.platform.template', 'auth.sql.j2') }}
          COMMENT ON FUNCTION pgbouncer.get_auth(text) IS '{{ __pgbouncer_auth_digest }}';
      loop: "{{ __pgbouncer_auth_function.results }}"
      loop_control:
        label: "{{ item.item }}"
      when:
        - item.query_result[0].digest != __pgbouncer_auth_digest
        - not (ansible_check_mode and __pgbouncer_auth_user_made is changed)
