---
# Where
failover_allowed: "{{ platform_failover_tests_allowed | default(false) }}"
failover_client: "{{ groups['clients'] | default([]) | first | default('') }}"
failover_results_directory: "{{ ('.cache/failover/' ~ platform_name) | realpath }}"

# What the probe does
failover_rate_per_second: 10
failover_deadline_seconds: 3
failover_before_seconds: 5
failover_after_seconds: 10
failover_max_seconds: 900
failover_crowd: 0

# The fault
failover_hold_seconds: 30
failover_guard_seconds: 60
failover_settle_seconds: 3
failover_recovery_timeout_seconds: 300
failover_max_gap_seconds: 0
failover_power_off_command: []
failover_power_on_command: []
failover_freeze_command: []
failover_thaw_command: []
failover_command: []

# Tests of the whole platform
failover_api_key: "{{ __failover_edge.gateway_api_key | default('') }}"
failover_prometheus_password: "{{ __failover_monitor.prometheus_password | default('') }}"
failover_tenant: 0
failover_rates: {}
failover_limits: {}
failover_application: {}
failover_units: {}
failover_steady_seconds: 10

# How a client reaches the clusters
failover_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
failover_postgresql_host: postgresql-rw.service.consul
failover_postgresql_port: 6432
failover_postgresql_user: application
failover_postgresql_password: ""
failover_postgresql_database: application
failover_redis_host: redis.service.consul
failover_redis_port: 6379
failover_redis_sentinel_host: redis-sentinel.service.consul
failover_redis_sentinel_port: 26379
failover_redis_user: application
failover_redis_password: ""
failover_redis_wait_replicas: 1
failover_rabbitmq_host: rabbitmq.service.consul
failover_rabbitmq_port: 5671
failover_rabbitmq_user: application
failover_rabbitmq_password: ""
failover_consul_url: http://127.0.0.1:8500
failover_consul_management_token: "{{ platform_consul_management_token | default('') }}"
