---
# The search starts in the parent directory, because find warns about a missing directory.
- name: Find the configured PgBouncers and the installed packages
  ansible.builtin.find:
    paths: ["{{ __application_postgresql_directory | dirname }}", /usr/sbin, /usr/lib/python3]
    patterns: ['\d+\.\d+\.\d+\.\d+$', pgbouncer$, psycopg2$]
    use_regex: true
    file_type: any
    recurse: true
    depth: 2
  register: __application_postgresql_found

- name: Stop and delete the unused PgBouncers
  ansible.builtin.include_tasks: remove_instance.yml
  loop: >-
    {{ __application_postgresql_instances | reject('in', __application_postgresql_stores) | list }}
  loop_control:
    loop_var: __application_postgresql_gateway
