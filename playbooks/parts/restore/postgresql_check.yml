---
# Validates the options, the members and the WAL archive of a PostgreSQL restore. Nothing is stopped or deleted.
# With __restore_downloads, the repositories that were downloaded from the bucket are validated instead of the live ones.
- name: Validate the PostgreSQL restore
  hosts: "{{ ('postgresql:backup' if __restore_downloads | default(false) else 'postgresql') | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  vars_files: [vars/postgresql.yml]
  tasks:
    - name: Validate the hosts of the PostgreSQL restore
      ansible.builtin.assert:
        that: __checks | rejectattr('holds') | list | length == 0
        fail_msg: "{{ __checks | rejectattr('holds') | map(attribute='otherwise') | join(' ') }} Nothing was restored."
        quiet: true
      run_once: true # noqa: run-once[task] the same for all
      vars:
        __absent: "{{ groups['postgresql'] | difference(ansible_play_hosts) }}"
        __checks:
          - holds: "{{ groups['backup'] | default([]) | length > 0 }}"
            otherwise: The inventory has no host in the group backup. Add the host that holds the pgBackRest repository.
          - holds: "{{ __restore_host in groups['postgresql'] }}"
            otherwise: restore_host is '{{ __restore_host }}'. Set it to one of {{ groups['postgresql'] | join(', ') }}.
          - holds: "{{ __absent | length == 0 }}"
            otherwise: The restore needs every member, but this run lacks {{ __absent | join(', ') }}. Remove --limit, or replace a lost member first.

    - name: Fail if data exists and restore_replace_data is not set
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: restore_check
      vars:
        patroni_restore_replace_data: "{{ restore_replace_data | default(false) }}"
      when: "'postgresql' in group_names"

    - name: Read the members' last commits
      ansible.builtin.include_role:
        name: sutazai.platform.pgbackrest
        tasks_from: position
      when: "'postgresql' in group_names"

    - name: Check that the WAL archive reaches the target
      ansible.builtin.include_role:
        name: sutazai.platform.pgbackrest
        tasks_from: restore
      vars:
        pgbackrest_restore_plan_only: true
        pgbackrest_restore_repository_copy: "{{ (__offsite_fetch.stdout | from_json).postgresql.about.staged if __restore_downloads | default(false) else '' }}"
      when: inventory_hostname in (groups['backup'] if __restore_downloads | default(false) else [__restore_host])
