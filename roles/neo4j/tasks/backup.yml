---
- name: Find the Neo4j primary
  ansible.builtin.include_tasks: standby_primary.yml
  when: __neo4j_paired

- name: Back up Neo4j now
  ansible.builtin.include_role:
    name: sutazai.platform.backups
    tasks_from: run
  vars:
    backups_name: neo4j
    backups_directory: "{{ __neo4j_backup_directory }}"
    backups_fetch_directory: "{{ neo4j_backup_fetch_directory }}"
  when: __neo4j_serves
