---
# Which backup of which member is loaded where: __redis_restore_plan.
- name: List the Redis backups on this node
  sutazai.platform.backup_files_info:
    component: redis
    suffix: rdb
    directory: "{{ __redis_backup_directory }}"
    host: "{{ inventory_hostname }}"
  register: __redis_backups
  when: not __redis_restore_upload

- name: List the Redis backups on the controller
  sutazai.platform.backup_files_info:
    component: redis
    suffix: rdb
    directory: "{{ redis_restore_from }}"
    by_host: true
  delegate_to: localhost
  become: false
  run_once: true
  register: __redis_uploads
  when: __redis_restore_upload

- name: Select the newest backup for each Redis hash slot
  ansible.builtin.set_fact:
    __redis_restore_plan: >-
      {{ (__redis_uploads.backups if __redis_restore_upload else __redis_found)
         | sutazai.platform.redis_backup_plan(redis_restore_from, redis_members, __redis_restore_staging if __redis_restore_upload else '') }}
  run_once: true
  vars:
    __redis_found: >-
      {{ redis_members | intersect(ansible_play_hosts) | map('extract', hostvars, ['__redis_backups', 'backups']) | flatten }}

- name: Print the selected backups
  ansible.builtin.debug:
    msg: "{{ __redis_restore_plan | map('dict2items') | map('rejectattr', 'key', 'equalto', 'path') | map('items2dict') | list }}"
  run_once: true
