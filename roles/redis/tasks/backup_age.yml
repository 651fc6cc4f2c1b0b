---
- name: Check the age of the newest backup
  sutazai.platform.backup_files_info:
    component: redis
    suffix: rdb
    directory: "{{ __redis_backup_directory }}"
    host: "{{ inventory_hostname }}"
    max_age_seconds: "{{ redis_backup_max_age_hours | int * 3600 }}"
    since: /etc/systemd/system/redis-backup.timer
  register: __redis_backup_age
