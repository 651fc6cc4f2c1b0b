---
- name: Check the age of the newest Chroma backup
  sutazai.platform.backup_files_info:
    component: chroma
    suffix: gz
    directory: "{{ __chroma_backup_directory }}"
    host: "{{ inventory_hostname }}"
    max_age_seconds: "{{ chroma_backup_max_age_hours | int * 3600 }}"
    since: /etc/systemd/system/chroma-backup.timer
  register: __chroma_backup_age

- name: Check whether the shard is waiting for a restore
  ansible.builtin.uri:
    url: "{{ __chroma_marker_url }}"
    status_code: [200, 404, 500, -1] # verify.yml reports a server that does not work
    use_proxy: false
  check_mode: false
  register: __chroma_waiting

- name: Add the missing restore to the problems that sutazai.platform.status reports
  ansible.builtin.set_fact:
    __chroma_backup_age: "{{ __chroma_backup_age | combine({'problems': [__chroma_needs_restore]}, list_merge='append') }}"
  when: __chroma_waiting.status == 200
