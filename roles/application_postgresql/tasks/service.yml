---
- name: Start or reload each application's PgBouncer
  sutazai.platform.clustered_service:
    units: >-
      {%- set units = [] -%}
      {%- for gateway in __application_postgresql_stores -%}
      {%- set _ = units.append({
        'name': __application_postgresql_name ~ '@' ~ gateway ~ '.service',
        'restart_paths': [__application_postgresql_unit_path ~ '.service'],
        'reload_paths': [__application_postgresql_directory ~ '/' ~ gateway, application_postgresql_tls_ca_file],
        'on_stale': 'restart'}) -%}
      {%- endfor -%}
      {{ units }}
  register: __application_postgresql_service
  when: __application_postgresql_stores | length > 0
