---
# The restore drill needs redis-check-rdb.
- name: Install restic, and create the repository's user
  sutazai.platform.packages:
    name: "{{ ['restic'] + (['redis-tools'] if __application_backups_keeps else []) }}"
    user:
      name: "{{ __application_backups_name }}"
      home: /nonexistent
