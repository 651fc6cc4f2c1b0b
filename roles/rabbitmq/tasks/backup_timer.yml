---
# On every member, so that the loss of any host leaves a backup.
- name: Install the backup timer
  ansible.builtin.include_role:
    name: sutazai.platform.backups
  vars:
    backups_name: rabbitmq
    backups_title: RabbitMQ
    backups_after: rabbitmq-server.service
    backups_user: rabbitmq
    backups_directory: "{{ __rabbitmq_backup_directory }}"
    backups_group: rabbitmq
    backups_max_age_hours: "{{ rabbitmq_backup_max_age_hours }}"
    backups_keep: "{{ rabbitmq_backup_keep }}"
    backups_schedule: "{{ rabbitmq_backup_schedule }}"
    backups_random_delay_seconds: "{{ rabbitmq_backup_random_delay_seconds }}"
