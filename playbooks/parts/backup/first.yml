---
# Backs up each store that has no backup on any host. A new member is left to its timer, because its backup could hide the others' in a restore.
# So is a Chroma shard that waits for a restore.
- name: Take the first backup of each store
  hosts: >-
    {{ groups | sutazai.platform.hosts_with('backup_age') | sutazai.platform.existing_groups(groups)
       if 'platform_down' not in groups and ansible_limit is undefined and not ansible_check_mode | default(false) else [] }}
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    __roles: "{{ groups | sutazai.platform.roles_with('backup_age', inventory_hostname) }}"
    __others: "{{ ['application_backups'] + ([] if pgbackrest_first_backup | default(true) | bool else ['pgbackrest']) }}"
    __without_backup: >-
      {%- set found = [] -%}
      {%- for each in __roles if each.role not in __others -%}
      {%- set ages = ansible_play_hosts | map('extract', hostvars) | map(attribute='__' ~ each.role ~ '_backup_age.backups', default=[]) -%}
      {%- set _ = found.extend([] if ages | select | list or each.role == 'chroma' and __chroma_waiting.status == 200 else [each]) -%}
      {%- endfor -%}
      {{ found }}
  tasks:
    - name: List each store's backups
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ item.role }}"
        tasks_from: backup_age
      loop: "{{ __roles }}"
      loop_control: {label: "{{ item.role }}"}
      when: item.role != 'application_backups' or applications | default([], true) | length > 0

    - name: Back up the stores that have no backup
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ __store.role }}"
        tasks_from: backup
      loop: "{{ __without_backup }}"
      loop_control: {loop_var: __store, label: "{{ __store.role }}"}

    - name: Upload the first backups to the bucket
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: upload
      vars:
        offsite_stores: [consul, rabbitmq, redis, postgresql, chroma, neo4j]
      when: __without_backup | length > 0 and platform_backup_bucket | default('') | length > 0

- name: Find the hosts of the applications that have no backup
  ansible.builtin.import_playbook: application_hosts.yml
  vars:
    __applications_group: applications_without_backup
    __applications_wanted: "{{ __unsaved | length > 0 }}"
    # Also after a repository was added, because it starts empty.
    __unsaved: &unsaved >-
      {{ groups['backup'] | map('extract', hostvars) | map(attribute='__application_backups_backup_age.unsaved', default=[]) | flatten | unique }}

- name: Take the first backup of each application
  hosts: "{{ 'applications_without_backup' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars: {__unsaved: *unsaved}
  tasks:
    - name: Back up the applications that have no backup
      ansible.builtin.include_role:
        name: sutazai.platform.application_backups
        tasks_from: backup
      loop: "{{ __unsaved | sort }}"
      loop_control: {loop_var: __application}
      vars: {application_backups_application: "{{ __application }}"}

    - name: Upload the applications' first backups to the bucket
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: upload
      vars: {offsite_stores: [applications]}
      when: platform_backup_bucket | default('') | length > 0
