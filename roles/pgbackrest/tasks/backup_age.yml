---
# On a repository host.
- name: Read the age of the newest PostgreSQL backup
  sutazai.platform.pgbackrest_info:
    stanza: "{{ pgbackrest_stanza }}"
    config: "{{ __pgbackrest_repository_config }}"
    max_age_hours: "{{ pgbackrest_max_age_hours }}"
    gap_file: "{{ __pgbackrest_gap_file }}"
    repository_directory: "{{ pgbackrest_repository_directory }}"
  register: __pgbackrest_backup_age
