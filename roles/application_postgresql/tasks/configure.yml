---
- name: Write the units and each PgBouncer's configuration
  sutazai.platform.files:
    files: "{{ __application_postgresql_files }}"
  register: __application_postgresql_written
  no_log: true
