---
- name: Write the settings of the applications' backups
  sutazai.platform.files:
    files: "{{ __application_backups_settings_files }}"
  no_log: true
