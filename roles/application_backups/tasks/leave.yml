---
- name: Stop and disable the applications' backups
  sutazai.platform.clustered_service:
    units:
      - {name: "{{ __application_backups_name }}-scheduled.timer", state: stopped, enabled: false}
      - {name: "{{ __application_backups_name }}-scheduled", state: stopped}
      - {name: "{{ __application_backups_name }}-expire.timer", state: stopped, enabled: false}
      - {name: "{{ __application_backups_name }}", state: stopped, enabled: false}

# A repository stays, because it may hold the only copy of a backup. It is encrypted.
- name: Delete the backups' password, cache and temporary dumps
  sutazai.platform.files:
    files:
      - {path: "{{ __application_backups_etc }}", state: absent}
      - {path: "{{ application_backups_directory }}/cache", state: absent}
      - {path: "{{ application_backups_directory }}/work", state: absent}
  no_log: true
