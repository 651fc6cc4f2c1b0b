---
# Checks the options of restore_from_bucket.yml and rebuild.yml.
- name: Validate the options of the restore from the bucket
  hosts: "{{ lookup('sutazai.platform.within_limits', 'all') }}"
  gather_facts: false
  run_once: true
  any_errors_fatal: true
  vars:
    __stores: [rabbitmq, redis, postgresql, chroma, neo4j, applications]
    __group: "{{ 'backup' if restore_component | default('') in ['postgresql', 'applications'] else restore_component | default('') }}"
    __checks:
      - holds: "{{ platform_backup_bucket | default('') | length > 0 }}"
        otherwise: platform_backup_bucket is not set. Use the inventory that the playbook restore_inventory has downloaded.
      - holds: "{{ restore_component | default('') in __stores + ['all'] }}"
        otherwise: restore_component is '{{ restore_component | default('') }}'. Set it to all or to one of {{ __stores | join(', ') }}.
      - holds: "{{ restore_component | default('') not in __stores or groups[__group] | default([]) | intersect(ansible_play_hosts) | length > 0 }}"
        otherwise: No selected host is in the group {{ __group }}. Correct restore_component or --limit.
      - holds: >-
          {{ restore_component | default('') != 'all' or 'postgresql' in (restore_skip | default('')).split(',')
             or groups['postgresql'] | default([]) | length == 0 or groups['backup'] | default([]) | length > 0 }}
        otherwise: The group backup has no hosts, so PostgreSQL has no backups. To continue without its data, add -e restore_skip=postgresql.
      - holds: "{{ restore_replace_data | default(false) | bool }}"
        otherwise: This playbook replaces the stores' data with the backups in the bucket. To confirm, add -e restore_replace_data=true.
      - holds: "{{ restore_from | default('') | string is match('([0-9]{8}T[0-9]{6}Z)?$') }}"
        otherwise: restore_from is '{{ restore_from | default('') }}'. Set it to a time such as 20261124T220000Z.
      - holds: >-
          {{ (restore_skip | default('')).split(',') | select | map('split', '/') | map('first') | difference(__stores + ['consul']) | length == 0 }}
        otherwise: restore_skip is '{{ restore_skip | default('') }}'. Set it to stores and repositories, such as neo4j,redis/node-1.
      - holds: "{{ (restore_skip | default('')).split(',') | select('search', '/') | map('split', '/') | map('last') | reject('in', groups.all) | list == [] }}"
        otherwise: restore_skip is '{{ restore_skip | default('') }}'. After each slash, name a host of the inventory.
      - holds: "{{ restore_component | default('') in ['all', 'postgresql'] or not restore_target_time | default('') }}"
        otherwise: restore_target_time applies only to PostgreSQL. Select the backup with restore_from.
      - holds: "{{ ansible_limit is not defined or restore_component | default('') in ['chroma', 'neo4j'] }}"
        otherwise: --limit works only for Chroma and Neo4j, because the other stores are restored on all of their hosts. Remove the option.
      - holds: "{{ restore_component | default('') != 'applications' or applications | default([], true) | length > 0 }}"
        otherwise: The variable applications is empty. Correct restore_component.
      - holds: "{{ restore_component | default('') == 'applications' or (application is undefined and restore_without is undefined) }}"
        otherwise: application and restore_without do not limit the restore of a whole store. Set restore_component to applications.
      - holds: "{{ application is undefined or application in applications | default([], true) | map(attribute='name') }}"
        otherwise: application is '{{ application | default('') }}'. Set it to the name of an application.
      - holds: "{{ not ansible_check_mode }}"
        otherwise: Check mode cannot download backups. To test the backups without a change, run the playbook restore_drill.
  tasks:
    - name: Validate the restore options
      ansible.builtin.assert:
        that: __checks | rejectattr('holds') | list | length == 0
        fail_msg: "{{ __checks | rejectattr('holds') | map(attribute='otherwise') | join(' ') }} Nothing was restored."
        quiet: true
