---
# Deploys PostgreSQL with Patroni and PgBouncer on the group postgresql, and pgBackRest if the group backup has hosts.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
- name: Check the hosts' Debian releases
  ansible.builtin.import_playbook: parts/check_releases.yml
  tags: [always]

- name: Install PostgreSQL, Patroni and PgBouncer and form the cluster
  hosts: postgresql
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  roles:
    - role: sutazai.platform.patroni
      tags: &patroni [database, postgresql, patroni]
    - role: sutazai.platform.pgbouncer
      tags: &pgbouncer [database, postgresql, pgbouncer]
  post_tasks:
    - name: Find the Patroni members that need a restart
      ansible.builtin.group_by:
        key: "patroni_restart_{{ __patroni_restart_turn }}"
      changed_when: false # a group in memory
      tags: *patroni
    - name: Find the PgBouncer hosts that need a restart
      ansible.builtin.group_by:
        key: "pgbouncer_restart_{{ __pgbouncer_service.restart_needed | ternary('needed', 'not_needed') }}"
      changed_when: false # a group in memory
      tags: *pgbouncer

# Its plays have the tags patroni and pgbouncer.
- name: Restart the reconfigured database hosts and verify PostgreSQL
  ansible.builtin.import_playbook: parts/restart/postgresql.yml
  tags: [database, postgresql]

- name: Set up PostgreSQL backups
  ansible.builtin.import_playbook: parts/database_backups.yml
  when: not __database_backups_later | default(false)
