---
redis_mode: cluster
redis_members: "{{ groups['redis'] }}"
redis_removed_members: "{{ groups['redis_removed'] | default([]) }}"
redis_failure_domain: "{{ inventory_hostname }}"
redis_replicas_per_master: 1
redis_address: "{{ platform_address }}"
redis_port: 6379
redis_admin_user: admin
redis_previous_admin_password: ""
redis_replication_user: replication
redis_previous_replication_password: ""
redis_metrics_password: ""
redis_previous_application_password: ""
redis_previous_agent_password: ""
redis_users:
  - name: application
    password: "{{ redis_application_password }}"
    previous_password: "{{ redis_previous_application_password }}"
    keys: ["*"]
    channels: ["*"]
    commands: "{{ redis_user_commands }}"
redis_user_commands: ["+@all", "-@admin", "-@dangerous", "+info"]
redis_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
redis_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
redis_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
redis_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
redis_tls_reload_directory: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
redis_tls_client_certificates: optional
redis_memory_percent: "{{ 'redis' | sutazai.platform.memory_percent }}"
redis_maxmemory_bytes: 0
redis_maxmemory_policy: noeviction
redis_accept_low_maxmemory: false
redis_appendonly: true
redis_appendfsync: everysec
redis_snapshots:
  - {seconds: 3600, changes: 1}
  - {seconds: 300, changes: 1000}
  - {seconds: 60, changes: 100000}
redis_node_timeout_milliseconds: 5000
redis_restart_delay_seconds: "{{ (redis_node_timeout_milliseconds | int / 500) | round(0, 'ceil') | int }}"
redis_require_full_coverage: false
redis_replica_validity_factor: 10
redis_migration_barrier: 1
redis_allow_replica_migration: false
redis_sentinel_port: 26379
redis_sentinel_master_name: redis
redis_sentinel_user: sentinel
redis_previous_sentinel_password: ""
redis_sentinel_failover_timeout_milliseconds: 10000
redis_role_port: 6380
redis_min_replicas_to_write: "{{ 1 if redis_mode == 'sentinel' and redis_members | length > 1 else 0 }}"
redis_min_replicas_max_lag_seconds: 10
redis_replication_backlog_bytes: 67108864
redis_max_clients: 10000
redis_client_timeout_seconds: 0
redis_open_files_limit: 65535
redis_log_level: notice
redis_slow_log_microseconds: 10000
redis_settings: {}
redis_rebalance: false
redis_slot_tolerance_percent: 1
redis_max_key_bytes: 67108864
redis_form_timeout_seconds: 90
redis_restart_timeout_seconds: 120
redis_verify_wait_seconds: 15
redis_backup_schedule: hourly
redis_backup_random_delay_seconds: 60
redis_backup_keep: 48
redis_backup_max_disk_percent: 0
redis_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
redis_client_logins: []
redis_backup_fetch_directory: ""
redis_backup_max_age_hours: 3
redis_restore_from: ""
redis_restore_replace_data: false
