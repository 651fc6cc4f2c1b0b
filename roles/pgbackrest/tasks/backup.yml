---
# On a repository host, one after the other: the database serves one backup at a time. Exit code 50 means that another one is running.
- name: Take a pgBackRest backup
  # Operators take a backup before an upgrade, when the host does not have the program yet.
  ansible.builtin.shell: |
    if [ -e {{ __pgbackrest_gap_program }}/repository_space.py ]; then
      exec {{ (__pgbackrest_backup_command + [pgbackrest_backup_type]) | map('quote') | join(' ') }}
    fi
    exec {{ (__pgbackrest_repository_command + ['--type=' ~ pgbackrest_backup_type, '--log-level-console=warn', 'backup']) | map('quote') | join(' ') }}
  environment: "{{ dict(__pgbackrest_space_environment, PGBACKREST_CONFIG=__pgbackrest_repository_config or __pgbackrest_configuration_file) }}"
  become: true
  become_user: postgres
  throttle: 1
  register: __pgbackrest_backup
  until: __pgbackrest_backup.rc | default(0) != 50
  retries: 240
  delay: 15
  changed_when: true

- name: Check the backups and WAL archiving
  ansible.builtin.include_tasks: verify.yml

- name: Print the details of the new backup
  ansible.builtin.debug:
    msg: >-
      Backup {{ __newest.label }} ({{ __newest.type }}): database size {{ __newest.database_bytes | human_readable }},
      {{ __newest.repository_bytes | human_readable }} in the repository. Point-in-time recovery is possible from
      {{ '%Y-%m-%d %H:%M:%S UTC' | strftime(__pgbackrest_health.backups[0].stop, utc=true) }} onwards.
  vars:
    __newest: "{{ __pgbackrest_health.backups | last }}"
  when: not ansible_check_mode
