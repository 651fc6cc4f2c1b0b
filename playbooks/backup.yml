---
# Takes a backup now, in addition to the scheduled ones. Each member of a component backs up its own data. PostgreSQL is backed up to each
# host of the group backup. See docs/operate/backups.md.
#   -e backup_component=redis        consul, rabbitmq, redis, postgresql, chroma, neo4j, applications or all (the default)
#   -e application=shop              of the applications, back up only this one
#   -e backup_fetch_directory=DIR    also copy the backups, except PostgreSQL's and the applications', to the controller. They contain data and secrets
#   -e backup_type=full              for PostgreSQL: full, diff or incr (the default)
- name: Validate the backup options
  hosts: "{{ lookup('sutazai.platform.within_limits', 'localhost') }}"
  connection: local
  gather_facts: false
  vars:
    __components: "{{ groups | sutazai.platform.roles_with('backup', '') | map(attribute='backup_name') | list }}"
  tasks:
    - name: Validate backup_component
      ansible.builtin.assert:
        that: backup_component | default('all') in ['all'] + __components
        quiet: true
        fail_msg: >-
          backup_component is '{{ backup_component | default('all') }}'. Set it to all or to one of {{ __components | join(', ') }}.
          Nothing was backed up.

- name: Validate the options of the applications' backup
  hosts: all
  gather_facts: false
  run_once: true
  any_errors_fatal: true
  tasks:
    - name: Require applications, repository hosts and a run without --limit
      ansible.builtin.assert:
        that: __reason == ''
        fail_msg: "{{ __reason }} Nothing was backed up."
        quiet: true
      vars:
        __reason: >-
          {{ 'The variable applications is empty. Correct backup_component.' if not applications | default([])
             else 'The group backup has no hosts. Add hosts, and run site.' if not groups['backup'] | default([])
             else 'An application has data on several hosts. Remove --limit.' if ansible_limit is defined else '' }}
      when: backup_component | default('all') == 'applications'

- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__guard_record: false}

- name: Back up the components other than PostgreSQL
  ansible.builtin.import_playbook: parts/backup.yml
  vars:
    __backup_only: "{{ backup_component | default('all') }}"

- name: Back up PostgreSQL
  ansible.builtin.import_playbook: parts/backup/postgresql.yml
  when: backup_component | default('all') in ['all', 'postgresql']

- name: Upload the backups to the bucket, if the inventory has one
  ansible.builtin.import_playbook: parts/offsite/upload.yml

# Last, so that one application's problem does not keep the other backups from the bucket.
- name: Back up and upload the applications
  ansible.builtin.import_playbook: parts/backup/applications.yml
