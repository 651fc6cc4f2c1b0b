---
# On the member that the database is to be restored on. The files are a database again after the role patroni's restore.
- name: Load the variables for this Debian release
  ansible.builtin.include_vars: "debian-{{ ansible_facts['distribution_major_version'] }}.yml"

- name: Select the backup and restore the data directory
  sutazai.platform.pgbackrest_restore:
    stanza: "{{ pgbackrest_stanza }}"
    data_directory: "{{ __pgbackrest_data_directory }}"
    target_time: "{{ pgbackrest_restore_target_time }}"
    set: "{{ pgbackrest_restore_set }}"
    target_timeline: "{{ pgbackrest_restore_target_timeline }}"
    members: "{{ pgbackrest_restore_positions }}"
    accept_data_loss: "{{ pgbackrest_restore_accept_data_loss }}"
    plan_only: "{{ pgbackrest_restore_plan_only | bool or pgbackrest_restore_repository_copy | length > 0 }}"
  environment: >-
    {{ {'PGBACKREST_CONFIG': __pgbackrest_repository_config or __pgbackrest_configuration_file, 'PGBACKREST_REPO1_PATH': pgbackrest_restore_repository_copy}
       if pgbackrest_restore_repository_copy else {} }}
  register: __pgbackrest_restored

- name: Verify the selected backup
  when: pgbackrest_restore_plan_only | bool or pgbackrest_restore_repository_copy | length > 0
  vars:
    __pgbackrest_source: >-
      {{ inventory_hostname if pgbackrest_restore_repository_copy
         else pgbackrest_repository_hosts[__pgbackrest_restored.backup.repository | default(1) - 1] }}
  block:
    - name: Accept a repository host that is down
      when: pgbackrest_restore_accept_data_loss | bool
      block:
        - name: Test the connection to the repository host
          ansible.builtin.ping:
          delegate_to: "{{ __pgbackrest_source }}"
          register: __pgbackrest_probe
          ignore_unreachable: true
          any_errors_fatal: false
      rescue:
        - name: Stop the restore on all members
          ansible.builtin.fail:
            msg: Ansible cannot run modules on {{ __pgbackrest_source }}. Repair that host, or power it off. Nothing was restored.

    - name: Verify the backup's files on the repository host
      sutazai.platform.pgbackrest_verify:
        stanza: "{{ pgbackrest_stanza }}"
        set: "{{ __pgbackrest_restored.backup.label }}"
        config: "{{ __pgbackrest_local_repository_file if __pgbackrest_source in pgbackrest_members else __pgbackrest_configuration_file }}"
        repository_copy: "{{ pgbackrest_restore_repository_copy }}"
        accept_unverified: "{{ pgbackrest_restore_accept_data_loss }}"
      delegate_to: "{{ __pgbackrest_source }}"
      when: __pgbackrest_probe is not unreachable

- name: Print the selected backup and the recovery target
  ansible.builtin.debug:
    msg: >-
      Selected backup {{ __pgbackrest_restored.backup.label }}, which finished at
      {{ '%Y-%m-%d %H:%M:%S UTC' | strftime(__pgbackrest_restored.backup.stop, utc=true) }}. WAL will be replayed up to
      {{ __pgbackrest_restored.target or 'the end of the archive' }} (timeline: {{ __pgbackrest_restored.timeline }}).
      {{ 'Accepted data loss: ' ~ __pgbackrest_restored.data_loss if __pgbackrest_restored.data_loss else '' }}
      {{ 'The backup is on ' ~ __pgbackrest_restored.backup.repository_host ~ '.' if __pgbackrest_restored.repositories else '' }}
      {% for host, why in __pgbackrest_restored.unreadable.items() %}The repository on {{ host }} cannot be read: {{ why }} {% endfor %}
