---
# Backs up each store that has no backup on any host. A new member is left to its timer, because its backup could hide the others' in a restore.
- name: Take the first backup of each store
  hosts: >-
    {{ groups | sutazai.platform.hosts_with('backup_age') | sutazai.platform.existing_groups(groups)
       if 'platform_down' not in groups and ansible_limit is undefined and not ansible_check_mode else [] }}
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    __roles: "{{ groups | sutazai.platform.roles_with('backup_age', inventory_hostname) | rejectattr('role', 'eq', 'application_backups') | list }}"
    __without_backup: >-
      {%- set found = [] -%}
      {%- for each in __roles if each.role != 'pgbackrest' or pgbackrest_first_backup | default(true) | bool -%}
      {%- set ages = ansible_play_hosts | map('extract', hostvars) | map(attribute='__' ~ each.role ~ '_backup_age.backups', default=[]) -%}
      {%- set _ = found.extend([] if ages | select | list else [each]) -%}
      {%- endfor -%}
      {{ found }}
  tasks:
    - name: List each store's backups
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ item.role }}"
        tasks_from: backup_age
      loop: "{{ __roles }}"
      loop_control: {label: "{{ item.role }}"}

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
