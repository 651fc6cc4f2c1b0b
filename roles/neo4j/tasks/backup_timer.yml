---
- name: Schedule Neo4j backups with a systemd timer
  ansible.builtin.include_role:
    name: sutazai.platform.backups
  vars:
    backups_name: neo4j
    backups_title: Neo4j
    backups_after: neo4j.service
    backups_user: "{{ __neo4j_user if __neo4j_paired else 'root' }}" # only root can stop and start a standalone server
    backups_directory: "{{ __neo4j_backup_directory }}"
    backups_writes: ["{{ neo4j_data_directory }}"]
    backups_arguments:
      - "{{ neo4j_data_directory }}"
      - "{{ neo4j_version }}"
      - "{{ 'online' if __neo4j_clustered else 'paused' if __neo4j_paired else 'stopped' }}"
    backups_group: neo4j
    backups_max_age_hours: "{{ neo4j_backup_max_age_hours }}"
    backups_keep: "{{ neo4j_backup_keep }}"
    backups_schedule: "{{ neo4j_backup_schedule }}"
