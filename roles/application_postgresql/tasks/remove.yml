---
# The search starts in the parent directory, because find warns about a missing directory.
- name: Find the configured PgBouncers and the program
  ansible.builtin.find:
    paths: ["{{ __application_postgresql_directory | dirname }}", /usr/sbin]
    patterns: ['\d+\.\d+\.\d+\.\d+$', pgbouncer$]
    use_regex: true
    file_type: any
    recurse: true
    depth: 2
  register: __application_postgresql_found

- name: Stop and delete the unused PgBouncers
  ansible.builtin.include_tasks: remove_instance.yml
  loop: >-
    {{ __application_postgresql_found.files | map(attribute='path') | select('match', __application_postgresql_directory ~ '/')
       | map('basename') | reject('in', __application_postgresql_stores) | list }}
  loop_control:
    loop_var: __application_postgresql_gateway
