---
- name: Wait until all GlusterFS copies are connected and complete
  ansible.builtin.command: "{{ __glusterfs_health }} --heal-wait {{ glusterfs_heal_seconds }}"
  changed_when: false
