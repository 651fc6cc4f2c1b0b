---
- name: Start or reload each application's PgBouncer
  sutazai.platform.clustered_service:
    name: "{{ __application_postgresql_name }}@{{ item }}.service"
    restart_paths: ["{{ __application_postgresql_unit_path }}.service"]
    reload_paths: ["{{ __application_postgresql_directory }}/{{ item }}", "{{ application_postgresql_tls_ca_file }}"]
    on_stale: restart
  loop: "{{ __application_postgresql_stores | list }}"
  register: __application_postgresql_service
