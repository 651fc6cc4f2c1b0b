---
# One call of the module for __migration_postgresql_database. Its result is added to __migration_result.
- name: Write the PgBouncer configuration for the switchover
  ansible.builtin.include_tasks: poolers.yml
  vars: {__migration_side: "{{ 'old' if __migration_postgresql_call.back or __migration_postgresql_call.step == 'force' else 'new' }}"}
  when: __migration_postgresql_call.step in ['switch', 'force'] and not __migration_postgresql_call.check

- name: Run the PostgreSQL step and revert the PgBouncer configuration on failure
  vars:
    __call: "{{ __migration_postgresql_call }}"
    __forced: "{{ __call.step == 'force' }}"
    __with_patroni: "{{ patroni_rest_password is defined and not __forced }}"
    __several: "{{ __migration_postgresql_databases | length > 1 }}"
    __prefix: "{{ __migration_postgresql_database.name ~ ': ' if __several else '' }}"
  block:
    - name: Run, check or roll back the PostgreSQL step {{ __migration_postgresql_call.step }}
      sutazai.platform.migration_postgresql:
        step: "{{ __call.step }}"
        state: "{{ 'absent' if __call.back else 'present' }}"
        old: "{{ __migration_postgresql_old }}"
        new: "{{ omit if __forced else __migration_postgresql_new }}"
        tables: "{{ __migration_postgresql_database.tables }}"
        leave: "{{ __migration_postgresql_database.leave }}"
        other_databases: "{{ __migration_postgresql_databases | map(attribute='name') | reject('eq', __migration_postgresql_database.name) }}"
        role_map: "{{ __migration_postgresql_host.migration_postgresql_roles | default(omit, true) }}"
        create: "{{ __migration_postgresql_host.migration_postgresql_create | default(omit) }}"
        replace: "{{ __call.step in ['report', 'examine', 'publish'] and __migration_postgresql_replace }}"
        locales: "{{ __migration_postgresql_locales if __with_patroni else omit }}"
        pause_seconds: "{{ __migration_postgresql_host.migration_postgresql_pause_seconds | default(omit) }}"
        sequence_reserve: "{{ __migration_postgresql_host.migration_postgresql_sequence_reserve | default(omit) }}"
        copy_again: "{{ __migration_postgresql_host.migration_postgresql_copy_again | default(omit) }}"
        skip_comparison: "{{ __migration_postgresql_host.migration_postgresql_skip_comparison | default(omit) }}"
        verified: "{{ __migration_postgresql_verified[__migration_postgresql_database.name].verified | default(omit) }}"
        poolers: "{{ __migration_postgresql_poolers }}"
        patroni: "{{ __migration_postgresql_patroni if __with_patroni else omit }}"
        wait_seconds: 600
      delegate_to: >-
        {{ __migration_postgresql_host.migration_postgresql_force_host | default('localhost') if __forced
           else __migration_leader.leader | default(groups['postgresql'] | first) }}
      become: "{{ not __forced }}"
      become_user: "{{ 'postgres' if __with_patroni else 'root' }}"
      check_mode: "{{ __call.check or ansible_check_mode }}"
      register: __migration_postgresql_result
      # The slots and workers suffice for the copy of one database at a time.
      when: __migration_result.done or __call.step != 'copy' or ansible_check_mode

    - name: Add the database's result to the result of the PostgreSQL step
      ansible.builtin.set_fact:
        __migration_result:
          done: "{{ __migration_result.done and (__own.done or __call.check) }}"
          says: "{{ __migration_result.says + [__prefix] | product(__own.says) | map('join') | list }}"
          evidence: "{{ __migration_result.evidence | combine({__migration_postgresql_database.name: __own.evidence} if __several else __own.evidence) }}"
          reserved: "{{ __migration_result.reserved + __own.reserved | default([]) }}"
          inventory: >-
            {%- set found = [] -%}
            {%- for entry in __own.inventory | default([]) -%}
            {%- set _ = found.append(entry | combine({'name': __prefix ~ entry.name, 'reason': entry.reason and __prefix ~ entry.reason})) -%}
            {%- endfor -%}
            {{ __migration_result.inventory + found }}
      vars:
        __own: "{{ __migration_postgresql_result }}"
      when: __migration_postgresql_result is not skipped
  rescue:
    - name: Keep the error of the PostgreSQL step
      ansible.builtin.set_fact:
        __migration_postgresql_failure:
          msg: "{{ ansible_failed_result.msg | default('See the error above.') }}"
          switched: "{{ ansible_failed_result.switched | default(false) }}"
    - name: Revert the PgBouncer configuration
      ansible.builtin.include_tasks: poolers.yml
      vars: {__migration_side: "{{ 'new' if __call.back or __forced else 'old' }}"}
      when: __call.step in ['switch', 'force'] and not __call.check and not __migration_postgresql_failure.switched
    - name: Report why the PostgreSQL step failed
      ansible.builtin.fail:
        msg: "{{ __prefix }}{{ __migration_postgresql_failure.msg }}"
