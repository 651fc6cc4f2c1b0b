---
- name: Check the age of the newest backup
  sutazai.platform.backup_files_info:
    component: rabbitmq
    suffix: json
    directory: "{{ __rabbitmq_backup_directory }}"
    host: "{{ inventory_hostname }}"
    max_age_seconds: "{{ rabbitmq_backup_max_age_hours | int * 3600 }}"
    since: /etc/systemd/system/rabbitmq-backup.timer
  register: __rabbitmq_backup_age
