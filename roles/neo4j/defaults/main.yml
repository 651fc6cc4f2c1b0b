---
neo4j_version: 5.26.34
neo4j_edition: community
neo4j_licence: none
neo4j_members: "{{ groups['neo4j'] | default([inventory_hostname]) }}"
neo4j_artifact_file: "neo4j-{{ neo4j_edition }}-{{ neo4j_version }}-unix.tar.gz"
neo4j_artifact_url: "https://dist.neo4j.org/{{ neo4j_artifact_file }}"
neo4j_artifact_sha256: "{{ __neo4j_checksums[neo4j_artifact_file] | default('') }}"
neo4j_previous_password: ""
neo4j_address: "{{ platform_address }}"
neo4j_port: 7687
neo4j_https_port: 7473
neo4j_heap_mb: "{{ [512, ansible_facts['memtotal_mb'] | default(2048) | int * ('neo4j' | sutazai.platform.memory_percent) // 200] | max }}"
neo4j_cache_mb: "{{ [128, ansible_facts['memtotal_mb'] | default(2048) | int * ('neo4j' | sutazai.platform.memory_percent) // 200] | max }}"
neo4j_settings: {}
neo4j_data_directory: /var/lib/neo4j
neo4j_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
neo4j_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
neo4j_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
neo4j_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
neo4j_service: neo4j
neo4j_wait_seconds: 300
neo4j_consul_management_token: "{{ platform_consul_management_token | default('') }}"
neo4j_standby_port: 7475
neo4j_standby_lease_seconds: 15
neo4j_standby_max_lag_seconds: 5
neo4j_standby_check_schedule: "*-*-* 02:30"
neo4j_backup_schedule: "*-*-* 03:30"
neo4j_backup_keep: 7
neo4j_backup_fetch_directory: ""
neo4j_backup_max_age_hours: 26
neo4j_restore_from: ""
neo4j_restore_replace_data: false
