---
- name: Validate the GlusterFS settings and members
  ansible.builtin.import_tasks: preflight.yml
  tags: [glusterfs]
- name: Install GlusterFS
  ansible.builtin.import_tasks: install.yml
  tags: [glusterfs]
- name: Prepare the new GlusterFS bricks
  ansible.builtin.include_tasks:
    file: cluster.yml
    apply: {tags: [glusterfs]}
  when: __glusterfs_layout.empty | length > 0 or (__glusterfs_found.served_before and not __glusterfs_is_member)
  tags: [glusterfs]
- name: Start and enable GlusterFS
  ansible.builtin.import_tasks: service.yml
  tags: [glusterfs]
