---
base_packages: [ca-certificates, curl, procps, python3-apt, python3-cryptography]
base_package_proxy: "{{ platform_package_proxy | default('') or platform_download_proxy | default('', true) }}"
base_package_index_valid_seconds: 86400
base_package_bundle: "{{ platform_artifact_bundle | default('') }}"
base_hosts: "{{ groups['all'] | sort }}"
base_domain: "{{ platform_domain }}"
base_sysctl:
  net.core.somaxconn: "4096"
  net.ipv4.tcp_keepalive_time: "120"
  net.ipv4.tcp_retries2: "8"
  vm.swappiness: "1"
base_open_files_limit: 65536
base_journal_max_bytes: 536870912
base_journal_retention_days: 30
base_time_service: auto
base_time_servers: []
base_time_sync_timeout_seconds: 120
base_never_restart_units: [consul, docker, haproxy, keepalived, patroni, pgbouncer, postgresql, rabbitmq-server, redis]
base_never_upgrade_packages: ["docker\\.io", erlang, haproxy, keepalived, patroni, pgbouncer, postgresql, rabbitmq-server, redis]
base_security_updates: true
base_attended_upgrade_packages:
  [containerd, dhcpcd, dnsmasq$, docker, glusterfs, ifupdown, libc6, network-manager, nftables, openjdk, pgbackrest, prometheus, runc, systemd, unbound]
base_no_proxy_units: [consul, fabio, grafana-server, jaeger, keepalived, otel-collector, patroni, pgbouncer, prometheus, victoriametrics]
