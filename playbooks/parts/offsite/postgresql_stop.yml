---
# Nothing may write to the pgBackRest repositories while the downloads replace them.
- name: Stop PostgreSQL and replace its repositories
  hosts: "{{ 'postgresql:backup' | sutazai.platform.existing_groups(groups) if groups['backup'] | default([]) else [] }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  vars_files: [vars/pgbackrest.yml]
  tasks:
    - name: Stop PostgreSQL if it is to be restored
      when: "'offsite_fetched_postgresql' in groups"
      block:
        - name: Stop the backups on this repository host
          ansible.builtin.include_role:
            name: sutazai.platform.offsite
            tasks_from: stop_postgresql_backups
          vars:
            offsite_fetch_until: "{{ restore_from | default('') }}"
            offsite_fetch_skip: "{{ restore_skip | default('') }}"
          when: "'backup' in group_names"
        - name: Stop Patroni on this member
          ansible.builtin.include_role:
            name: sutazai.platform.patroni
            tasks_from: stop
          when: "'postgresql' in group_names"
        - name: Activate the downloaded repository
          ansible.builtin.include_role:
            name: sutazai.platform.offsite
            tasks_from: activate
          when: "'backup' in group_names"
