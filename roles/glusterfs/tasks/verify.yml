---
# With --limit, applications can be deployed while one member is down. In check mode, GlusterFS may not be installed yet.
- name: Verify the GlusterFS mount and copies
  ansible.builtin.import_tasks: health.yml
  vars:
    __glusterfs_health_options: "{{ '--quorum-only' if glusterfs_members | difference(ansible_play_hosts_all) else '' }}"
  when: not ansible_check_mode
