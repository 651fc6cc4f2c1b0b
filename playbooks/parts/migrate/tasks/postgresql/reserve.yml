---
# Patroni restarts a standby to copy a slot to it, and commits wait meanwhile. All restarts must be over before clients write to the new cluster.
- name: Create the reverse replication slot of each database
  ansible.builtin.include_tasks: databases.yml
  vars:
    __migration_postgresql_call: {step: reserve, back: false, check: false}

- name: Check that the standbys have copies of the slots
  block:
    - name: Wait until each standby has all reverse replication slots
      ansible.builtin.command:
        argv:
          - psql
          - --no-psqlrc
          - --no-align
          - --tuples-only
          - --host={{ __migration_postgresql_new.socket_directory }}
          - --port={{ __migration_postgresql_new.port }}
          - --username={{ __migration_postgresql_new.user }}
          - --command=SELECT slot_name FROM pg_replication_slots
          - postgres
      become_user: postgres
      become: true
      delegate_to: "{{ item.0 | b64decode }}"
      loop: "{{ __migration_result.reserved | groupby('standby') | map('list') }}"
      loop_control: {label: "{{ item.0 | b64decode }}"}
      register: __migration_slots
      changed_when: false  # read-only
      until: item.1 | map(attribute='slot') | map('b64decode') is subset(__migration_slots.stdout_lines | default([]))
      retries: 90
      delay: 2
  rescue:
    - name: Fail if a standby lacks a reverse replication slot
      ansible.builtin.fail:
        msg: >-
          Patroni has not copied all reverse replication slots to
          {{ __migration_slots.results | select('failed') | map(attribute='item.0') | map('b64decode') | join(', ') }}
          within 3 minutes, so no database was switched in this run. Check `journalctl -u patroni` there. The slots retain WAL until you
          run phase 3 again or roll it back.
