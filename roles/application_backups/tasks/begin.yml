---
- name: Record the hosts of this backup or restore
  ansible.builtin.set_fact:
    __application_backups_members: "{{ ansible_play_hosts }}"
    __application_backups_results: {}
    __application_backups_run: "{{ now(utc=true).isoformat() }}"
    __application_backups_time: "{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
  run_once: true
