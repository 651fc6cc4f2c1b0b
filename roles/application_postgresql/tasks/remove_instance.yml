---
- name: Stop the unused PgBouncer and its socket
  sutazai.platform.clustered_service:
    name: "{{ __application_postgresql_name }}@{{ __application_postgresql_gateway }}.{{ item }}"
    state: stopped
    enabled: false
  loop: [socket, service]

- name: Delete the configuration and the socket of the unused PgBouncer
  sutazai.platform.files:
    files:
      - {path: "{{ __application_postgresql_directory }}/{{ __application_postgresql_gateway }}", state: absent}
      - {path: "{{ __application_postgresql_socket_directory }}/{{ __application_postgresql_gateway }}", state: absent}
