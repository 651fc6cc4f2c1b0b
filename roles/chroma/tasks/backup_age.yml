---
- name: Check the age of the newest Chroma backup
  sutazai.platform.backup_files_info:
    component: chroma
    suffix: gz
    directory: "{{ __chroma_backup_directory }}"
    host: "{{ inventory_hostname }}"
    max_age_seconds: "{{ chroma_backup_max_age_hours | int * 3600 }}"
    since: /etc/systemd/system/chroma-backup.timer
  register: __chroma_backup_age
