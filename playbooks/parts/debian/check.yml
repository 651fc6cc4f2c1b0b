---
# Changes nothing. The group debian_to_stop has all hosts unless the upgrade has already stopped the platform, or has nothing to do.
- name: Read the progress of the upgrade to Debian 13
  # The old servers of a migration are not part of the platform.
  hosts: "{{ groups['all'] | reject('in', groups | select('match', 'legacy_') | map('extract', groups) | flatten) | list }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  vars_files: [vars/upgrade.yml]
  vars:
    __leaving: "{{ groups | select('search', '_removed$') | map('extract', groups) | flatten | unique }}"
  tasks:
    - name: Fail if the run has options that would skip hosts or steps
      ansible.builtin.assert:
        that: ansible_limit is undefined and ansible_run_tags | list == ['all'] and not ansible_skip_tags and not __leaving
        quiet: true
        fail_msg: >-
          Nothing was changed. The upgrade needs all hosts and all steps. Omit --limit, --tags and --skip-tags, and finish the
          removal of hosts in the *_removed groups.
      run_once: true # noqa: run-once[task] the same for all hosts

    # Cached facts may be from before the upgrade.
    - name: Gather the hosts' facts
      ansible.builtin.setup:
        gather_subset: [min, network, hardware, virtual]

    - name: Check the host's packages and disks, and read the progress
      sutazai.platform.debian_upgrade:
        step: read
        set_aside: "{{ __debian_set_aside }}"
      register: __debian_progress

    - name: Take the record of an unfinished upgrade from any host
      ansible.builtin.set_fact:
        __debian_record: "{{ ansible_play_hosts | map('extract', hostvars, ['__debian_progress', 'record']) | combine }}"
        __debian_old_hosts: >-
          {{ ansible_play_hosts | map('extract', hostvars) | selectattr('ansible_facts.distribution_major_version', 'eq', '12')
             | map(attribute='inventory_hostname') | list }}

    - name: Group the hosts by the step that is next
      ansible.builtin.group_by:
        key: "debian_{{ 'stopped' if __debian_record else 'to_stop' if __debian_old_hosts else 'upgraded' }}"
        parents: [debian_platform]
      changed_when: false # a group in memory

- name: Check the inventory and the hosts
  ansible.builtin.import_playbook: ../../preflight.yml
  vars: {__preflight_hosts: all}
  when: "'debian_to_stop' in groups"

- name: Check that the settings and the stores can move to Debian 13
  hosts: "{{ 'debian_to_stop' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    __roles: "{{ groups | sutazai.platform.roles_with('main', inventory_hostname, gateway_engine | default('')) | map(attribute='role') }}"
    __settings: >-
      {{ ['Remove rabbitmq_version, which would configure RabbitMQ 4.0 for 3.10.'] * (rabbitmq_version | default('') != '') | int
         + ['RabbitMQ 4.0 has no mirrored queues. Drain and delete them, and set rabbitmq_mirrored_queues: false.']
           * (rabbitmq_mirrored_queues | default(false) | bool) | int
         + ['The pinned runtime is for Debian 12. Remove runtime_artifact_sha256.'] * (runtime_artifact_sha256 | default('') != '') | int }}
  tasks:
    - name: Check this host's settings and stores
      when: inventory_hostname in __debian_old_hosts
      block:
        - name: Fail if a setting needs Debian 12
          ansible.builtin.assert:
            that: __settings | length == 0
            quiet: true
            fail_msg: "Nothing was changed. {{ __settings | join(' ') }} Then run site, and this playbook again."

        - name: Verify the stores that the upgrade converts
          ansible.builtin.include_role:
            name: "sutazai.platform.{{ __role }}"
            tasks_from: verify
          loop: "{{ __roles | select('in', ['rabbitmq', 'patroni', 'pgbackrest']) | list }}"
          loop_control: {loop_var: __role}

        - name: Check that PostgreSQL can be upgraded
          ansible.builtin.include_role:
            name: sutazai.platform.patroni
            tasks_from: upgrade_major
          vars: {patroni_upgrade_step: check}
          when: "'postgresql' in group_names"

        # pg_upgrade fails on the migration's tables, although its own check passes.
        - name: Fail if a database has the schema of a migration
          ansible.builtin.shell:
            cmd: |
              set -eo pipefail
              psql -XAtc 'SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2' postgres | while IFS= read -r name; do
                PGDATABASE="$name" psql -XAtc "SELECT 'Nothing was changed. Finish the migration of ' || pg_catalog.current_database()
                  || ', or roll it back to phase 0.' FROM pg_catalog.pg_namespace WHERE nspname = 'sutazai_migration'"
              done
            executable: /bin/bash
          environment:
            PGPORT: "{{ patroni_postgresql_port | default(platform_postgresql_port | default(5432)) }}"
            PGUSER: "{{ patroni_superuser | default(platform_postgresql_superuser | default('postgres')) }}"
          become: true
          become_user: postgres
          register: __debian_migrations
          check_mode: false
          changed_when: false # read-only
          failed_when: __debian_migrations.rc != 0 or __debian_migrations.stdout != ''
          when: "'postgresql' in group_names"

        - name: Check that RabbitMQ's queues can be transferred
          ansible.builtin.include_role:
            name: sutazai.platform.rabbitmq
            tasks_from: transfer
          vars: {rabbitmq_transfer_step: check}
          when: inventory_hostname in (groups['rabbitmq'] | default([]))[:1]

- name: Check the confirmation of the upgrade
  hosts: "{{ 'debian_platform' | sutazai.platform.existing_groups(groups) }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    __plan: >-
      {{ 'An unfinished upgrade has stopped the platform. The playbook will finish that upgrade.' if __debian_record
         else 'The checks passed. The playbook will STOP THE WHOLE PLATFORM, and upgrade and reboot ' ~ __debian_old_hosts | join(', ') ~ '.'
         if __debian_old_hosts else 'All hosts run Debian 13. The playbook will only run site.' }}
  tasks:
    - name: Print the plan of the upgrade
      sutazai.platform.display_text:
        lines: ["{{ __plan }}"]
      run_once: true # noqa: run-once[task] the same for all hosts

    - name: Fail unless upgrade_debian_confirm names the platform
      ansible.builtin.assert:
        that: upgrade_debian_confirm | default('') | string == platform_name
        quiet: true
        fail_msg: Nothing was changed. To carry out the plan above, add -e upgrade_debian_confirm={{ platform_name }}.
      run_once: true # noqa: run-once[task] the same for all hosts
      when: not ansible_check_mode
