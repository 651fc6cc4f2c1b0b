---
- name: Replace the pgBackRest repository with the download
  ansible.builtin.command:
    argv: ["{{ __offsite_program }}", activate, postgresql]
  changed_when: true
