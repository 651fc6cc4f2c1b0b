---
- name: Write the units, the configuration and the ACL users
  sutazai.platform.files:
    files: "{{ __application_redis_shared_files + __application_redis_files }}"
  no_log: true
