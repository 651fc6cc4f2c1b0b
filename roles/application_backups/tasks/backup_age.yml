---
- name: Read the age of the applications' newest backups
  ansible.builtin.command:
    argv: ["{{ __application_backups_program }}", ages]
  register: __application_backups_ages
  changed_when: false # it only reads
  failed_when: __application_backups_ages.rc is undefined # the status report lists the problems
  check_mode: false

- name: Record the age of the applications' newest backups
  ansible.builtin.set_fact:
    __application_backups_backup_age: >-
      {{ {'age_seconds': -1, 'problems': ['The backup program is missing or has failed. Run the playbook site.']}
         | combine(__application_backups_ages.stdout | default('{}', true) | from_json) }}
