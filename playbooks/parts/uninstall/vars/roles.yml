---
# What uninstall.yml removes for each role. Every entry is a shell pattern.
#   units     systemd units without their suffix. Their unit files and drop-ins are removed
#   packages  Debian packages. Libraries and general tools stay
#   programs  other files that site creates again
#   data      the data and the settings that open it, which only uninstall_delete_data removes
__uninstall_roles:
  base: # also everything that has the prefix sutazai
    units: [sutazai-*]
    programs:
      - /etc/apt/apt.conf.d/*sutazai*
      - /etc/apt/sutazai-bundle.d
      - /etc/chrony/*/*sutazai*
      - /etc/dhcp/dhclient-enter-hooks.d/*sutazai*
      - /etc/needrestart/conf.d/*sutazai*
      - /etc/postgresql-common/createcluster.d/*sutazai*
      - /etc/security/limits.d/*sutazai*
      - /etc/sutazai-*.nft
      - /etc/sysctl.d/*sutazai*
      - /etc/systemd/*.conf.d/*sutazai*
      - /etc/systemd/system/*.d/*sutazai*
      - /etc/tmpfiles.d/*sutazai*
      - /opt/sutazai
      - /opt/sutazai-runtime
      - /usr/lib/dhcpcd/dhcpcd-hooks/*sutazai*
      - /usr/local/lib/sutazai*
      - /usr/local/sbin/sutazai-*
      - /usr/local/share/ca-certificates/sutazai.crt
      - /var/lib/systemd/timers/stamp-sutazai-*
    data: [/etc/sutazai, /var/lib/sutazai-*]
  pki:
    programs: ["{{ pki_directory | default(platform_tls_directory) | default('/etc/sutazai/pki') }}/reload.d"]
  consul:
    units: [consul, consul-dns, consul-dns-failover, consul-dns-resolver, consul-dns-scope, consul-snapshot]
    programs: [/usr/local/bin/consul, /etc/systemd/resolved.conf.d/consul.conf]
    data: [/etc/consul.d, /var/lib/consul, /var/lib/consul-snapshots]
  rabbitmq:
    units: [rabbitmq-server, rabbitmq-backup, rabbitmq-rejoin, epmd]
    packages: [rabbitmq-server]
    data: [/etc/rabbitmq, /var/lib/rabbitmq, /var/log/rabbitmq, /var/backups/rabbitmq]
  redis:
    units: [redis-server, redis-sentinel, redis-role, redis-backup, prometheus-redis-exporter]
    packages: [redis-server, redis-sentinel, prometheus-redis-exporter]
    programs: [/etc/sysctl.d/60-redis.conf]
    data: [/etc/redis, /etc/prometheus-redis-exporter.json, /var/lib/redis, /var/lib/redis-sentinel, /var/log/redis, /var/backups/redis]
  patroni:
    units: [patroni, patroni-partitions, pgbackrest-fill, prometheus-postgres-exporter]
    packages: [patroni, postgresql, "postgresql-1[0-9]", pgbackrest, prometheus-postgres-exporter]
    data:
      - /etc/patroni
      - /etc/pgbackrest
      - /etc/prometheus-postgres-*.yml
      - /var/lib/postgresql
      - /var/log/pgbackrest
      - /var/spool/pgbackrest
      - "{{ patroni_data_directory | default(platform_postgresql_data_directory) | default('/var/lib/postgresql', true) }}"
  pgbouncer: &pgbouncer
    units: [pgbouncer, pgbouncer-watchdog]
    packages: [pgbouncer]
    data: [/etc/pgbouncer]
  pgbackrest:
    units: [pgbackrest, pgbackrest-backup*, pgbackrest-gap]
    packages: [pgbackrest]
    data: [/etc/pgbackrest, /var/log/pgbackrest, "{{ pgbackrest_repository_directory | default('/var/lib/pgbackrest') }}"]
  kong: {units: [kong], packages: [kong, kong-without-libpcre3], data: [/etc/kong, /usr/local/kong, /var/cache/kong-check]}
  envoy_gateway: {units: [envoy-gateway], programs: [/usr/local/bin/envoy-gateway], data: [/etc/envoy-gateway]}
  fabio: {units: [fabio], packages: [haproxy], programs: [/usr/local/bin/fabio], data: [/etc/fabio]}
  haproxy: {units: [haproxy], packages: [haproxy], data: [/etc/haproxy, /var/lib/haproxy]}
  keepalived: {units: [keepalived], packages: [keepalived], data: [/etc/keepalived]}
  envoy: {units: ["envoy@*"], programs: [/usr/local/bin/envoy], data: [/etc/envoy]}
  registry:
    units: [docker-registry]
    packages: [docker-registry]
    data: ["{{ registry_data_directory | default('/var/lib/docker-registry') }}"]
  docker:
    units: [docker, containerd]
    packages: [docker.io, docker-cli, containerd]
    data: [/etc/docker, /var/lib/containerd, "{{ docker_data_directory | default('/var/lib/docker') }}"]
  application_redis:
    units: [application-redis, "application-redis@*", "application-redis-sentinel@*"]
    programs: [/etc/sysctl.d/60-application-redis.conf]
    data: [/etc/application-redis, /var/lib/application-redis]
  glusterfs:
    packages: [glusterfs-client]
    data: ["{{ glusterfs_data_directory | default('/var/lib/sutazai-volumes') }}"]
  application_postgresql: *pgbouncer
  applications:
    data: ["{{ applications_directory | default('/var/lib/sutazai-applications') }}"]
  application_backups:
    data: ["{{ application_backups_directory | default('/var/lib/sutazai-application-backups') }}"]
  ollama:
    units: [ollama, ollama-watchdog]
    programs: [/usr/local/bin/ollama]
    data: ["{{ ollama_data_directory | default('/var/lib/ollama') }}"]
  llama_server: {units: [llama-server], programs: [/usr/local/bin/llama-server], data: [/usr/local/share/llama-server]}
  chroma:
    units: [chroma, chroma-backup]
    programs: [/usr/local/bin/chroma]
    data: ["{{ chroma_data_directory | default('/var/lib/chroma') }}", /var/backups/chroma]
  qdrant:
    units: [qdrant]
    programs: [/usr/local/bin/qdrant]
    data: ["{{ qdrant_data_directory | default('/var/lib/qdrant') }}"]
  neo4j:
    units: [neo4j, neo4j-backup, neo4j-end-maintenance, neo4j-standby*]
    programs: [/usr/local/sbin/neo4j-admin, /usr/local/sbin/neo4j-standby]
    data: ["{{ neo4j_data_directory | default('/var/lib/neo4j') }}", /var/backups/neo4j]
  celery: {units: ["celery-worker@*"], data: [/var/lib/celery]}
  flower: {units: [flower], data: [/var/lib/flower]}
  prometheus:
    units: [prometheus, prometheus-targets, prometheus-blackbox-exporter]
    packages: [prometheus, prometheus-blackbox-exporter]
    data:
      - /etc/prometheus
      - /etc/prometheus-blackbox-*.yml
      - /var/lib/prometheus
      - "{{ prometheus_data_directory | default('/var/lib/prometheus') }}"
  alertmanager: {units: [prometheus-alertmanager], packages: [prometheus-alertmanager]}
  exporter: {units: [prometheus-node-exporter], packages: [prometheus-node-exporter], data: [/etc/prometheus-exporter.yml]}
  victoriametrics:
    units: [victoriametrics]
    programs: [/usr/local/bin/victoria-metrics]
    data: [/etc/victoriametrics, "{{ victoriametrics_data_directory | default('/var/lib/victoriametrics') }}"]
  grafana: {units: [grafana-server], packages: [grafana], data: [/etc/grafana, /var/lib/grafana]}
  jaeger:
    units: [jaeger]
    programs: [/usr/local/bin/jaeger]
    data: [/etc/jaeger, "{{ jaeger_data_directory | default('/var/lib/jaeger') }}"]
  otel_collector:
    units: [otel-collector]
    programs: [/usr/local/bin/otelcol-contrib]
    data: [/etc/otelcol, "{{ otel_collector_data_directory | default('/var/lib/otelcol') }}"]
  victorialogs:
    units: [victorialogs]
    programs: [/usr/local/bin/victoria-logs]
    data: ["{{ victorialogs_data_directory | default('/var/lib/victorialogs') }}"]
  log_shipper:
    packages: [rsyslog-elasticsearch]
    # Without them, the default rsyslog would copy the journal to /var/log, also after the next installation.
    data: [/etc/systemd/system/rsyslog.service.d/sutazai.conf, /etc/systemd/system/syslog.socket.d/sutazai.conf]
  application_network:
    data: # the next Docker daemon starts the applications at once, so it must load their isolation first
      - /etc/sutazai-applications.nft
      - /etc/systemd/system/sutazai-application-network.service
      - /etc/systemd/system/docker.service.requires/sutazai-application-network.service
  # The entry base covers these roles.
  firewall: {}
  swarm: {}
  runtime: {}
  agent: {}
  registrar: {}
  application_proxy: {}
  autoscaler: {}
  redis_copier: {}
  offsite: {}
