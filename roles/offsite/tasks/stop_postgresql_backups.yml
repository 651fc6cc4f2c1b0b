---
- name: Install restic and the upload program
  ansible.builtin.import_tasks: install.yml

- name: Check that the bucket has a backup of PostgreSQL
  ansible.builtin.command:
    argv: ["{{ __offsite_program }}", "--until={{ offsite_fetch_until }}", "--skip={{ offsite_fetch_skip }}", find, postgresql]
  changed_when: false # it only reads

- name: Stop pgBackRest's timers and running backups # noqa: command-instead-of-module systemd_service takes no patterns
  ansible.builtin.command:
    argv: [systemctl, stop, pgbackrest-backup-*.timer, pgbackrest-backup@*.service, pgbackrest-gap.*]
  changed_when: true
