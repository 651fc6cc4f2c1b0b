---
- name: Configure and start the GlusterFS brick and mount
  sutazai.platform.clustered_service:
    files: "{{ __glusterfs_client_files + (__glusterfs_member_files if __glusterfs_is_member else []) }}"
    units: "{{ (__glusterfs_member_units if __glusterfs_is_member else []) + __glusterfs_client_units }}"
  register: __glusterfs_service

- name: Wait until the new GlusterFS brick has all files
  ansible.builtin.include_tasks: health.yml
  when: inventory_hostname in __glusterfs_layout.empty and not ansible_check_mode
