---
# Sets up pgBackRest and verifies it. Imported by database.yml and scale_database.yml.
# After the database, whose leader makes the log that is archived. Without a host in the group backup nothing is installed.
- name: Set up WAL archiving and backups for PostgreSQL
  hosts: "{{ 'postgresql:backup' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  tags: &pgbackrest [database, pgbackrest]
  tasks:
    - name: Set up pgBackRest
      ansible.builtin.include_role:
        name: sutazai.platform.pgbackrest
        public: true
      when: groups['backup'] | default([]) | length > 0

- name: Verify the PostgreSQL backups
  ansible.builtin.import_playbook: verify.yml
  vars: {verify_role: pgbackrest, verify_hosts: backup}
  tags: *pgbackrest
