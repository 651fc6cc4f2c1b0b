---
consul_version: 1.22.7
consul_artifact_file: "consul_{{ consul_version }}_linux_{{ __consul_architecture }}.zip"
consul_artifact_url: "https://releases.hashicorp.com/consul/{{ consul_version }}/{{ consul_artifact_file }}"
consul_artifact_sha256: "{{ __consul_artifact_sha256[consul_artifact_file] | default('') }}"
consul_datacenter: "{{ platform_datacenter }}"
consul_address: "{{ platform_address }}"
consul_servers: "{{ groups['consul_servers'] }}"
consul_removed_servers: "{{ groups['consul_servers_removed'] | default([]) }}"
consul_management_token: "{{ platform_consul_management_token }}"
consul_previous_management_token: "{{ platform_consul_previous_management_token | default('') }}"
consul_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
consul_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
consul_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
consul_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
consul_tls_reload_directory: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
consul_raft_multiplier: 1
consul_autopilot_cleanup_dead_servers: true
consul_autopilot_last_contact_threshold_milliseconds: "{{ 200 * consul_raft_multiplier | int }}"
consul_autopilot_max_trailing_logs: 250
consul_autopilot_min_quorum: "{{ consul_servers | length }}"
consul_autopilot_stabilization_seconds: 10
consul_log_level: info
consul_ui_enabled: true
consul_telemetry_retention_seconds: 60
consul_snapshot_schedule: hourly
consul_snapshot_random_delay_seconds: 600
consul_snapshot_keep: 48
consul_open_files_limit: 65536
consul_memory_max_bytes: 0
consul_dns_forwarding: true
consul_dns_failover: "{{ consul_servers | length > 1 }}"
consul_dns_upstream_servers: []
consul_reissue_tokens_before: "{{ platform_consul_reissue_tokens_before | default(0) }}"
consul_retire_former_tokens: "{{ platform_consul_retire_former_tokens | default(false) }}"
consul_restart_alone: true
consul_replacing: false
consul_wait_seconds: 120
consul_backup_fetch_directory: ""
consul_backup_max_age_hours: 3
consul_restore_from: ""
consul_restore_replace_data: false
consul_restore_accept_other_token: false
