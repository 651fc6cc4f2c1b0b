---
- name: Check the age of the latest Consul snapshot
  sutazai.platform.backup_files_info:
    component: consul
    suffix: snap
    directory: "{{ __consul_backup_directory }}"
    host: "{{ inventory_hostname }}"
    max_age_seconds: "{{ consul_backup_max_age_hours | int * 3600 }}"
    since: /etc/systemd/system/consul-snapshot.timer
  register: __consul_backup_age
