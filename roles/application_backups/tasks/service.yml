---
- name: Install the backup program, and start its units
  sutazai.platform.clustered_service:
    name: "{{ __application_backups_name }}-scheduled.timer"
    files: "{{ __application_backups_files }}"
    units: "{{ __application_backups_repository_units if __application_backups_keeps else [] }}"
  register: __application_backups_service

# Not left to the timer, because the operator may remove the application's entry right after this run.
- name: Delete the backups of applications with delete_data
  ansible.builtin.command:
    argv: ["{{ __application_backups_program }}", expire]
  register: __application_backups_expiry
  changed_when: __application_backups_expiry.stdout is search('"changed". true')
  when: __application_backups_keeps and __application_backups_plan.deleted | length > 0
