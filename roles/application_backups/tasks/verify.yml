---
- name: Read this host's repository of application backups
  ansible.builtin.command:
    argv: ["{{ __application_backups_program }}", verify]
  changed_when: false # it only reads
  check_mode: false
  when: __application_backups_keeps and not (ansible_check_mode and __application_backups_service.changed | default(false))
