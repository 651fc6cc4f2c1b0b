---
# Restores PostgreSQL on one member, and then clones the other members. restore.yml describes the options.
# The other members keep their data until the recovery has reached its planned end. Patroni does not start on them until then.
- name: Validate the PostgreSQL restore
  ansible.builtin.import_playbook: postgresql_check.yml
  when: "'offsite_fetched_postgresql' not in groups" # restore_from_bucket.yml has validated its downloads

- name: Stop the PostgreSQL cluster
  hosts: postgresql
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Stop Patroni on this member
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: stop
    - name: Read the members' last commits after the shutdown
      ansible.builtin.include_role:
        name: sutazai.platform.pgbackrest
        tasks_from: position

- name: Restore PostgreSQL on one member
  hosts: "{{ restore_host | default('postgresql[0]') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/postgresql.yml]
  tasks:
    - name: Restore the data directory with pgBackRest
      ansible.builtin.include_role:
        name: sutazai.platform.pgbackrest
        tasks_from: restore
        public: true

    - name: Replay the WAL and promote this member
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: restore
        public: true
      vars:
        patroni_restore_target_time: "{{ __pgbackrest_restored.target }}"
        patroni_restore_repositories: "{{ __pgbackrest_restored.repositories }}"
        patroni_restore_target_timeline: "{{ __pgbackrest_restored.timeline }}"
        patroni_restore_minimum_lsn: "{{ __pgbackrest_restored.minimum_lsn }}"

    - name: Print the result of the PostgreSQL recovery
      ansible.builtin.debug:
        msg: >-
          The database is on timeline {{ __patroni_recovered.timeline }}. The last recovered transaction was committed at
          {{ __patroni_recovered.last_transaction or 'a time before the backup' }}.
      when: not ansible_check_mode

- name: Rebuild the PostgreSQL replicas
  hosts: postgresql
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Rejoin this member as a replica
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: rejoin
      when: inventory_hostname != restore_host | default(groups['postgresql'] | first)

- name: Verify the restored database
  hosts: postgresql
  become: true
  gather_facts: false
  tasks:
    - name: Verify the Patroni cluster
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: verify
    - name: Verify PgBouncer
      ansible.builtin.include_role:
        name: sutazai.platform.pgbouncer
        tasks_from: verify

- name: Verify WAL archiving after the restore
  ansible.builtin.import_playbook: postgresql_archived.yml
