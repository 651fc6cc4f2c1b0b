---
# Who is backed up, and where to
pgbackrest_members: "{{ groups['postgresql'] }}"
pgbackrest_repository_host: "{{ groups['backup'] | first }}"
pgbackrest_repository_hosts: "{{ ([pgbackrest_repository_host] + groups['backup'] | default([])) | unique }}"
pgbackrest_high_availability: "{{ platform_high_availability | default(true) }}"
pgbackrest_stanza: "{{ platform_postgresql_scope | default('postgresql') }}"
pgbackrest_domain: "{{ 'node.consul' if groups['consul_servers'] | default([]) | length > 0 else platform_domain }}"
pgbackrest_port: 8432
pgbackrest_repository_directory: /var/lib/pgbackrest

# PostgreSQL on the members
pgbackrest_postgresql_data_directory: "{{ platform_postgresql_data_directory | default('') }}"
pgbackrest_postgresql_port: "{{ platform_postgresql_port | default(5432) }}"
pgbackrest_postgresql_superuser: "{{ platform_postgresql_superuser | default('postgres') }}"

# TLS
pgbackrest_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
pgbackrest_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
pgbackrest_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
pgbackrest_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
pgbackrest_tls_reload_directory: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"

# When backups are taken, and how long they are kept
pgbackrest_full_schedule: "Sun *-*-* 01:00"
pgbackrest_diff_schedule: "Mon..Sat *-*-* 01:00"
pgbackrest_incr_schedule: ""
pgbackrest_retention_full: 4
pgbackrest_retention_diff: 14
pgbackrest_max_disk_percent: 0
pgbackrest_reserve_bytes: 0
pgbackrest_max_age_hours: 36
pgbackrest_first_backup: true

# What it costs
pgbackrest_processes: 2
pgbackrest_backup_from_standby: true
pgbackrest_archive_queue_bytes: 4294967296

# One backup now, and a restore
pgbackrest_backup_type: incr
pgbackrest_restore_target_time: ""
pgbackrest_restore_set: ""
pgbackrest_restore_plan_only: false
pgbackrest_restore_target_timeline: latest
pgbackrest_restore_accept_data_loss: false
pgbackrest_restore_positions: {}
pgbackrest_restore_repository_copy: ""
