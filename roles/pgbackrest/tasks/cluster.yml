---
# On each repository host. Who leads is found by pgBackRest itself, which asks every member.
- name: Read the stanza and backups from the repository
  sutazai.platform.pgbackrest_info:
    stanza: "{{ pgbackrest_stanza }}"
    config: "{{ __pgbackrest_repository_config }}"
  register: __pgbackrest_found

- name: Fail if the pgBackRest repository is unreadable
  ansible.builtin.assert:
    that: __pgbackrest_found.answers
    fail_msg: "{{ __pgbackrest_found.problems | join('\n') }}"
    quiet: true
  when: __pgbackrest_found.installed

# A repository that has the backups of another cluster is refused by pgBackRest, and stays as it is.
- name: Create the pgBackRest stanza
  ansible.builtin.command:
    argv: "{{ __pgbackrest_repository_command + ['--log-level-console=error', 'stanza-create'] }}"
  become: true
  become_user: postgres
  register: __pgbackrest_stanza_created
  # 50: an archive-push holds the lock, because the leader already sends WAL to a replaced repository host.
  until: __pgbackrest_stanza_created.rc | default(0) != 50
  retries: 30
  delay: 1
  changed_when: true
  when: __pgbackrest_found.answers and not __pgbackrest_found.stanza_exists

- name: Start the first full backup
  ansible.builtin.systemd_service:
    name: pgbackrest-backup@full.service
    state: started
    no_block: true
  when:
    - pgbackrest_first_backup
    - __pgbackrest_found.answers
    - __pgbackrest_found.backups | length == 0
    - not __pgbackrest_found.backup_running
