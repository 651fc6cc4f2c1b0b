---
# listen.ini comes last: with it the unit may start.
- name: Write PgBouncer's configuration, user list and hook scripts
  sutazai.platform.files:
    files:
      # What is called when roles and certificates change.
      - path: "{{ __pgbouncer_role_change_directory }}/pgbouncer"
        content: "{{ lookup('sutazai.platform.template', 'role-change.j2') }}"
        mode: "0755"
      - path: "{{ pgbouncer_tls_reload_directory }}/pgbouncer"
        content: "{{ lookup('sutazai.platform.template', 'reload-certificates.j2') }}"
        mode: "0755"
      # The role exporter reports the pools.
      - {path: /etc/sutazai/metrics.d, state: directory, mode: "0755"}
      - path: /etc/sutazai/metrics.d/pgbouncer.json
        content: >-
          {{ {'kind': 'pgbouncer', 'group': 'postgresql', 'user': 'postgres', 'socket_directory': __pgbouncer_socket_directory,
              'port': pgbouncer_port | int} | to_json }}
      - path: "{{ __pgbouncer_configuration_directory }}/userlist.txt"
        content: "{{ lookup('sutazai.platform.template', 'userlist.txt.j2') }}"
        owner: postgres
        group: postgres
        mode: "0600"
      - path: "{{ __pgbouncer_configuration_directory }}/pgbouncer.ini"
        content: "{{ lookup('sutazai.platform.template', 'pgbouncer.ini.j2') }}"
        owner: postgres
        group: postgres
        mode: "0640"
      - path: "{{ __pgbouncer_configuration_directory }}/listen.ini"
        content: "{{ lookup('sutazai.platform.template', 'listen.ini.j2') }}"
        owner: postgres
        group: postgres
        mode: "0640"
  no_log: true
