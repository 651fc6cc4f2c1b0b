---
backups_unit: "{{ backups_name }}-backup"
backups_program: "{{ lookup('ansible.builtin.file', ansible_parent_role_paths[0] ~ '/files/take-backup') }}"
backups_directory: "/var/backups/{{ backups_name }}"
backups_writes: []
backups_arguments: []
backups_random_delay_seconds: 0
backups_max_age_hours: 0
backups_reserve_bytes: 0
backups_max_disk_percent: 0
backups_group: all
backups_fetch_directory: ""
