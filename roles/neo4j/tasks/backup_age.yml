---
- name: Check the age of the newest Neo4j backup
  sutazai.platform.backup_files_info:
    component: neo4j
    suffix: tar
    directory: "{{ __neo4j_backup_directory }}"
    host: "{{ inventory_hostname }}"
    max_age_seconds: "{{ neo4j_backup_max_age_hours | int * 3600 }}"
    since: /etc/systemd/system/neo4j-backup.timer
  register: __neo4j_backup_age
