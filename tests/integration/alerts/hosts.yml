# `promtool test rules`, by tests/integration/test_alert_rules.py. A pending alert isn't there yet.
rule_files: [../../../roles/prometheus/files/rules/hosts.yml]
evaluation_interval: 10s
tests:
  - name: a healthy platform is silent, but for the watchdog
    interval: 10s
    input_series:
      - {series: 'up{job="consul",host="redis-1"}', values: 1x30}
      - {series: 'up{job="redis",host="redis-1"}', values: 1x30}
      - {series: 'prometheus_sd_discovered_targets{config="services",host="monitoring-1"}', values: 12x30}
      - {series: 'consul_agent_tls_cert_expiry{host="redis-1"}', values: 7776000x30}
      - {series: 'node_filesystem_avail_bytes{host="redis-1",mountpoint="/",fstype="ext4"}', values: 50x30}
      - {series: 'node_filesystem_size_bytes{host="redis-1",mountpoint="/",fstype="ext4"}', values: 100x30}
      # It is as large as what it holds.
      - {series: 'node_filesystem_avail_bytes{host="redis-1",mountpoint="/mnt",fstype="squashfs"}', values: 0x30}
      - {series: 'node_filesystem_size_bytes{host="redis-1",mountpoint="/mnt",fstype="squashfs"}', values: 100x30}
      - {series: 'node_memory_MemAvailable_bytes{host="redis-1"}', values: 50x30}
      - {series: 'node_memory_MemTotal_bytes{host="redis-1"}', values: 100x30}
      - {series: 'node_systemd_unit_state{host="redis-1",name="redis-backup.service",state="failed"}', values: 0x30}
      # It died twice.
      - {series: 'node_systemd_service_restart_total{host="a-1",name="celery-worker@x.service"}', values: 0x10 1x5 2x15}
      # Not known yet.
      - {series: 'consul_agent_tls_cert_expiry{host="redis-2"}', values: 0x30}
    alert_rule_test:
      - {eval_time: 5m, alertname: HostDown}
      - {eval_time: 5m, alertname: ComponentDown}
      - {eval_time: 5m, alertname: ServiceFails}
      - {eval_time: 5m, alertname: NoServicesFound}
      - {eval_time: 5m, alertname: CertificateExpires}
      - {eval_time: 5m, alertname: DiskFillsUp}
      - {eval_time: 5m, alertname: MemoryRunsOut}
      - {eval_time: 5m, alertname: UnitFailed}
      - {eval_time: 5m, alertname: UnitKeepsEnding}
      - eval_time: 0s
        alertname: Watchdog
        exp_alerts:
          - exp_labels: {severity: none}
            exp_annotations: {summary: "This alert always fires. If it stops, the alerting pipeline is broken.", runbook: docs/alerts.md#watchdog}
  - name: a host dies at 60 s, and one alert names it, not one for each of its components
    interval: 10s
    input_series:
      - {series: 'up{job="consul",host="redis-1"}', values: 1x5 0x20}
      - {series: 'up{job="redis",host="redis-1"}', values: 1x5 0x20}
      - {series: 'up{job="redis",host="redis-2"}', values: 1x25}
      - {series: 'up{job="units",host="redis-1"}', values: 1x10 0x15}
    alert_rule_test:
      - {eval_time: 70s, alertname: HostDown}
      - eval_time: 80s
        alertname: HostDown
        exp_alerts:
          - exp_labels: {severity: critical, job: consul, host: redis-1}
            exp_annotations: {summary: "Host redis-1 is unreachable.", runbook: docs/alerts.md#hostdown}
      - {eval_time: 4m, alertname: ComponentDown}
  - name: a component dies, its host doesn't
    interval: 10s
    input_series:
      - {series: 'up{job="consul",host="redis-1"}', values: 1x25}
      - {series: 'up{job="redis",host="redis-1"}', values: 1x5 0x20}
    alert_rule_test:
      - {eval_time: 4m, alertname: HostDown}
      - eval_time: 80s
        alertname: ComponentDown
        exp_alerts:
          - exp_labels: {severity: critical, job: redis, host: redis-1}
            exp_annotations: {summary: "redis on redis-1 is down, but the host is up.", runbook: docs/alerts.md#componentdown}
  - name: what has no metrics fails its check, and of what has some they tell
    interval: 10s
    input_series:
      - {series: 'up{job="consul",host="graph-1"}', values: 1x25}
      - {series: 'sutazai_failing_checks{service="neo4j",host="graph-1"}', values: _x5 2x20}
      - {series: 'up{job="redis",host="redis-1"}', values: 1x5 0x20}
      - {series: 'sutazai_failing_checks{service="redis",host="redis-1"}', values: _x5 1x20}
    alert_rule_test:
      - {eval_time: 70s, alertname: ServiceFails}
      - eval_time: 90s
        alertname: ServiceFails
        exp_alerts:
          - exp_labels: {severity: critical, service: neo4j, host: graph-1}
            exp_annotations:
              summary: "neo4j on graph-1 is failing its Consul health check."
              runbook: docs/alerts.md#servicefails
  - name: workers that systemd starts again end at once
    interval: 10s
    input_series:
      - {series: 'node_systemd_service_restart_total{host="a-1",name="celery-worker@x.service"}', values: 0x5 1+1x20}
    alert_rule_test:
      - eval_time: 3m
        alertname: UnitKeepsEnding
        exp_alerts:
          - exp_labels: {severity: warning, host: a-1, name: celery-worker@x.service}
            exp_annotations:
              summary: "The systemd unit celery-worker@x.service on a-1 is in a crash loop."
              runbook: docs/alerts.md#unitkeepsending
  - name: of two checks one came right while Prometheus was restarted
    interval: 10s
    input_series:
      - {series: 'up{job="checks",host="watch-1"}', values: 1x5 _ 1x20}
      - {series: 'sutazai_failing_checks{job="checks",service="fabio",host="a-1"}', values: _x5 1}
      - {series: 'sutazai_failing_checks{job="checks",service="fabio",host="a-2"}', values: _x5 1 _ 1x20}
    alert_rule_test:
      - eval_time: 2m
        alertname: ServiceFails
        exp_alerts:
          - exp_labels: {severity: critical, service: fabio, host: a-2}
            exp_annotations: {summary: "fabio on a-2 is failing its Consul health check.", runbook: docs/alerts.md#servicefails}
  - name: a host comes back at 120 s without its agents, and one of them stays registered
    interval: 10s
    input_series:
      - {series: 'up{job="consul",host="a-1"}', values: 1x5 0x5 1x20}
      - {series: 'up{job="ai-agent",host="a-1",instance="forgotten"}', values: 1x5 0x11 stale}
      - {series: 'up{job="ai-agent",host="a-1",instance="stays"}', values: 1x5 0x26}
    alert_rule_test:
      - {eval_time: 160s, alertname: ComponentDown}
      - {eval_time: 170s, alertname: AgentDown}
      - eval_time: 180s
        alertname: AgentDown
        exp_alerts:
          - exp_labels: {severity: warning, job: ai-agent, host: a-1, instance: stays}
            exp_annotations: {summary: "The agent at stays on a-1 is down and has not been replaced.", runbook: docs/alerts.md#agentdown}
  - name: Consul's agent hangs, its host doesn't
    interval: 10s
    input_series:
      - {series: 'up{job="consul",host="redis-1"}', values: 1x5 0x20}
      - {series: 'up{job="hosts",host="redis-1"}', values: 1x25}
    alert_rule_test:
      - {eval_time: 4m, alertname: HostDown}
      - eval_time: 80s
        alertname: ComponentDown
        exp_alerts:
          - exp_labels: {severity: critical, job: consul, host: redis-1}
            exp_annotations: {summary: "consul on redis-1 is down, but the host is up.", runbook: docs/alerts.md#componentdown}
  - name: a restart of 20 s is silent
    interval: 10s
    input_series:
      - {series: 'up{job="consul",host="redis-1"}', values: 1x5 0x1 1x20}
      - {series: 'up{job="redis",host="redis-1"}', values: 1x12 0x1 1x20}
    alert_rule_test: &silent
      - {eval_time: 70s, alertname: HostDown}
      - {eval_time: 80s, alertname: HostDown}
      - {eval_time: 140s, alertname: ComponentDown}
      - {eval_time: 150s, alertname: ComponentDown}
  - name: the token may read nothing any more
    interval: 10s
    input_series:
      - {series: 'prometheus_sd_discovered_targets{config="services",host="monitoring-1"}', values: 12x5 0x20}
    alert_rule_test:
      - eval_time: 2m
        alertname: NoServicesFound
        exp_alerts:
          - exp_labels: {severity: critical, config: services, host: monitoring-1}
            exp_annotations:
              summary: "Prometheus on monitoring-1 discovers no services in Consul, so no services are monitored."
              runbook: docs/alerts.md#noservicesfound
  - name: a certificate that nobody renews
    interval: 1h
    input_series:
      - {series: 'consul_agent_tls_cert_expiry{host="redis-1"}', values: 1213200-3600x5}
    alert_rule_test:
      - {eval_time: 1h, alertname: CertificateExpires}
      - eval_time: 2h
        alertname: CertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, host: redis-1}
            exp_annotations: {summary: "The TLS certificate of redis-1 expires in 13d 23h 0m 0s.", runbook: docs/alerts.md#certificateexpires}
  - name: one disk is nearly full, another will be in two hours, a third has room for days; and memory runs out
    interval: 1m
    input_series:
      - {series: 'node_filesystem_avail_bytes{host="redis-1",mountpoint="/",fstype="ext4"}', values: 9x60}
      - {series: 'node_filesystem_size_bytes{host="redis-1",mountpoint="/",fstype="ext4"}', values: 100x60}
      - {series: 'node_filesystem_avail_bytes{host="redis-2",mountpoint="/",fstype="ext4"}', values: 320-1x60}
      - {series: 'node_filesystem_size_bytes{host="redis-2",mountpoint="/",fstype="ext4"}', values: 1000x60}
      - {series: 'node_filesystem_avail_bytes{host="redis-3",mountpoint="/",fstype="ext4"}', values: 900-1x60}
      - {series: 'node_filesystem_size_bytes{host="redis-3",mountpoint="/",fstype="ext4"}', values: 1000x60}
      - {series: 'node_memory_MemAvailable_bytes{host="redis-1"}', values: 4x60}
      - {series: 'node_memory_MemTotal_bytes{host="redis-1"}', values: 100x60}
    alert_rule_test:
      - {eval_time: 4m, alertname: DiskFillsUp}
      - eval_time: 50m
        alertname: DiskFillsUp
        exp_alerts:
          - exp_labels: {severity: warning, host: redis-1, mountpoint: /, fstype: ext4}
            exp_annotations: {summary: "The file system / on redis-1 is over 90% full or will be full within 6 hours.", runbook: docs/alerts.md#diskfillsup}
          - exp_labels: {severity: warning, host: redis-2, mountpoint: /, fstype: ext4}
            exp_annotations: {summary: "The file system / on redis-2 is over 90% full or will be full within 6 hours.", runbook: docs/alerts.md#diskfillsup}
      - eval_time: 3m
        alertname: MemoryRunsOut
        exp_alerts:
          - exp_labels: {severity: warning, host: redis-1}
            exp_annotations: {summary: "redis-1 has less than 5% of its memory available.", runbook: docs/alerts.md#memoryrunsout}
  - name: a backup fails in the night
    interval: 10s
    input_series:
      - {series: 'node_systemd_unit_state{host="redis-1",name="redis-backup.service",state="failed"}', values: 0x5 1x20}
    alert_rule_test:
      - {eval_time: 1m, alertname: UnitFailed}
      - eval_time: 2m
        alertname: UnitFailed
        exp_alerts:
          - exp_labels: {severity: warning, host: redis-1, name: redis-backup.service, state: failed}
            exp_annotations: {summary: "The systemd unit redis-backup.service on redis-1 has failed.", runbook: docs/alerts.md#unitfailed}
