---
# On every member, so that the loss of any host leaves a backup.
- name: Install the backup timer
  ansible.builtin.include_role:
    name: sutazai.platform.backups
  vars:
    backups_name: redis
    backups_title: Redis
    backups_after: redis-server.service
    backups_user: redis
    backups_directory: "{{ __redis_backup_directory }}"
    backups_arguments:
      - "{{ __redis_socket }}"
      - "{{ redis_replication_user }}"
      - "{{ __redis_backup_password_file }}"
      - "{{ __redis_data_directory ~ '/nodes.conf' if redis_mode == 'cluster' else __redis_running }}"
    backups_group: redis
    backups_max_age_hours: "{{ redis_backup_max_age_hours }}"
    backups_keep: "{{ redis_backup_keep }}"
    backups_max_disk_percent: "{{ redis_backup_max_disk_percent }}"
    backups_schedule: "{{ redis_backup_schedule }}"
    backups_random_delay_seconds: "{{ redis_backup_random_delay_seconds }}"
