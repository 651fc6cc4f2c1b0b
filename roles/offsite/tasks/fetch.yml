---
- name: Download the newest backups from the bucket
  ansible.builtin.command:
    argv: >-
      {{ [__offsite_program, '--until=' ~ offsite_fetch_until, '--skip=' ~ offsite_fetch_skip, '--application=' ~ offsite_fetch_application]
         + (['--stage'] if offsite_fetch_stage | bool else []) + ['fetch'] + __offsite_selected }}
  register: __offsite_fetch
  changed_when: true
  when: __offsite_selected | length > 0
