---
# Where it listens
pgbouncer_address: 0.0.0.0
pgbouncer_port: 6432

# The PostgreSQL on this host, and the cluster that it belongs to
pgbouncer_members: "{{ groups['postgresql'] }}"
pgbouncer_removed_members: "{{ groups['postgresql_removed'] | default([]) }}"
pgbouncer_postgresql_port: "{{ platform_postgresql_port | default(5432) }}"
pgbouncer_postgresql_superuser: "{{ platform_postgresql_superuser | default('postgres') }}"
pgbouncer_postgresql_max_connections: "{{ platform_postgresql_max_connections | default(200) }}"
pgbouncer_patroni_port: "{{ platform_patroni_port | default(8008) }}"

# TLS
pgbouncer_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
pgbouncer_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
pgbouncer_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
pgbouncer_tls_reload_directory: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"

# Who may connect
pgbouncer_auth_user: pgbouncer_auth
pgbouncer_auth_database: postgres
pgbouncer_stats_users: []

# Pools
pgbouncer_pool_mode: transaction
pgbouncer_max_client_connections: 5000
pgbouncer_max_database_connections: "{{ [pgbouncer_postgresql_max_connections | int - 30, 1] | max }}"
pgbouncer_default_pool_size: "{{ [pgbouncer_max_database_connections | int // 3, 1] | max }}"
pgbouncer_min_pool_size: 2
pgbouncer_reserve_pool_size: "{{ [pgbouncer_max_database_connections | int // 10, 1] | max }}"
pgbouncer_reserve_pool_timeout_seconds: 3
pgbouncer_max_prepared_statements: 200

# How long it waits
pgbouncer_server_login_retry_seconds: 0.2
pgbouncer_server_connect_timeout_seconds: 3
pgbouncer_server_idle_timeout_seconds: 600
pgbouncer_server_lifetime_seconds: 3600
pgbouncer_query_wait_timeout_seconds: 30
pgbouncer_client_login_timeout_seconds: 15
pgbouncer_tcp_user_timeout_seconds: 15

pgbouncer_extra_settings: {}
pgbouncer_databases: {}
pgbouncer_open_files_limit: 65536

# Consul
pgbouncer_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
pgbouncer_service_rw: postgresql-rw
pgbouncer_service_ro: postgresql-ro
pgbouncer_service_ro_path: "{{ '/replica?lag=100MB' if pgbouncer_members | length > 1 else '/read-only' }}"
pgbouncer_service_check_interval_seconds: 1
pgbouncer_service_domain: service.consul

pgbouncer_health_timeout_seconds: 60
pgbouncer_watchdog_enabled: true
