---
- name: Wait for the GlusterFS mount and copies
  ansible.builtin.command: >-
    {{ __glusterfs_program }} health --wait {{ glusterfs_wait_seconds }} {{ __glusterfs_health_options | default('--heal-wait ' ~ glusterfs_heal_seconds) }}
  register: __glusterfs_health
  changed_when: false # only reads
  failed_when: __glusterfs_health.rc not in [0, 1] # the next task prints the problems

- name: Fail if a GlusterFS copy is down or incomplete
  ansible.builtin.assert:
    that: __glusterfs_health is skipped or __glusterfs_health.rc == 0
    quiet: true
    fail_msg: "{{ __glusterfs_health.stderr_lines | default([]) | join(' ') }}"
