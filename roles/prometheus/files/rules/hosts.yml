groups:
  - name: hosts
    rules:
      - alert: Watchdog
        expr: vector(1)
        # Which of them lives is not to be lost where both raise the same alert.
        labels: {severity: none, prometheus: "{{ $externalLabels.replica }}"}
        annotations:
          summary: This alert always fires. If it stops, the alerting pipeline is broken.
          runbook: docs/alerts.md#watchdog
      - record: host:node_load1_per_cpu:max3m
        expr: >-
          max by (host) (max_over_time(node_load1[3m])) / count by (host) (last_over_time(node_cpu_seconds_total{mode="idle"}[3m]))
      # A scrape that times out while its host or a monitoring host is overloaded does not show that the target is down. That excuse ends
      # 15 minutes after the target's last successful scrape, or 3 minutes after its host's. A refused connection fails at once, and has none.
      # The value is 1 for a target that is up or has that excuse. One query decides both, because a slow scrape can be stored between two rules.
      - record: instance:up:or_overloaded
        expr: >-
          1 + ((up == 0 and scrape_duration_seconds > 4 and max_over_time(up[15m]) == 1 and on (host) max_over_time(up[3m]) == 1)
          and (up and on (host) host:node_load1_per_cpu:max3m > 2
          or up and on () (host:node_load1_per_cpu:max3m > 2 and on (host) up{job="prometheus"})))
          or up
      # A busy host is not starved if its node exporter responds quickly, and at most one job is slow. Load does not excuse that job.
      # The excluded jobs become slow when another component hangs.
      - record: host:up:responsive
        expr: >-
          max by (host) (up{job="hosts"} == 1 and avg_over_time(scrape_duration_seconds{job="hosts"}[70s]) < 2)
          unless count by (host) (max by (host, job)
          (avg_over_time(scrape_duration_seconds{job!~"queues|ai-agent|probe|postgresql-exporter"}[70s])) >= 2) > 1
      - alert: HostOverloaded
        expr: host:node_load1_per_cpu:max3m > 2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The load average of {{ $labels.host }} has been more than twice its number of CPUs for 15 minutes.
          runbook: docs/alerts.md#hostoverloaded
      # Consul's agent is on every host, and nothing else starts earlier or needs less. The excluded jobs are scraped too seldom to tell.
      - alert: HostDown
        expr: >-
          up{job="consul"} == 0 unless on (host) up{job!~"consul|units|probe|postgresql-exporter"} == 1
          unless instance:up:or_overloaded == 1
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: Host {{ $labels.host }} is unreachable.
          runbook: docs/alerts.md#hostdown
      # If Consul has a leader but every scrape of it fails, the token is lost. ConsulDiscoveryStale reports that.
      # The load average lags behind the start of an overload, so a timeout counts only after 30 seconds.
      - alert: ComponentDown
        expr: >-
          up{job!~"queues|units|ai-agent|probe|postgresql-exporter",host!=""} == 0 and on (host) up{job!~"units|probe|postgresql-exporter"} == 1
          unless (instance:up:or_overloaded == 1 unless on (host) host:up:responsive)
          unless (scrape_duration_seconds > 4 and max_over_time(up[30s]) == 1)
          unless on (job) (max by (job) (up{job="consul"}) == 0 and on () sutazai_consul_leader_known == 1)
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.job }} on {{ $labels.host }} is down, but the host is up.
          runbook: docs/alerts.md#componentdown
      - alert: ExporterDown
        expr: max by (job, host) (up{job=~"probe|postgresql-exporter"}) == 0 and on (host) up{job="consul"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The exporter of the job {{ $labels.job }} on {{ $labels.host }} is down, so its alerts cannot fire.
          runbook: docs/alerts.md#exporterdown
      # Agents come and go. One is registered before it answers, and until its host's engine says that it is gone.
      - alert: AgentDown
        expr: up{job="ai-agent"} == 0 and on (host) up{job!~"units|probe|postgresql-exporter"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The agent at {{ $labels.instance }} on {{ $labels.host }} is down and has not been replaced.
          runbook: docs/alerts.md#agentdown
      # HostDown and ComponentDown cover a dead host and a service whose own scrape fails.
      # Only the last scrape counts, because a restarted Prometheus returns older samples for five minutes.
      # On an overloaded host, checks time out now and then, so a check must fail in every scrape of 3 minutes.
      # That does not apply to a responsive host with at most 2 failing services, which one unit can cause.
      - alert: ServiceFails
        expr: >-
          max by (host, service) (sutazai_failing_checks
          unless timestamp(sutazai_failing_checks) < on (job) group_left () timestamp(up{job="checks"})) > 0
          unless on (host) up{job="consul"} == 0
          unless on (host, service) label_replace(up == 0, "service", "$1", "job", "(.*)")
          unless on (host, service) (count_over_time(sutazai_failing_checks[3m]) < on (job) group_left () sum_over_time(up{job="checks"}[3m])
          and on (host) host:node_load1_per_cpu:max3m > 2
          unless on (host) (host:up:responsive and count by (host) (sutazai_failing_checks) <= 2))
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.service }} on {{ $labels.host }} is failing its Consul health check.
          runbook: docs/alerts.md#servicefails
      # With a token that may read nothing, Consul answers with an empty list, and then nothing is down.
      - alert: NoServicesFound
        expr: prometheus_sd_discovered_targets{config="services"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Prometheus on {{ $labels.host }} discovers no services in Consul, so no services are monitored.
          runbook: docs/alerts.md#noservicesfound
      # All services of a host use this certificate. The value is 0 until the agent has read it, and negative after the expiry.
      - alert: CertificateExpires
        expr: consul_agent_tls_cert_expiry != 0 < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: The TLS certificate of {{ $labels.host }} expires in {{ $value | humanizeDuration }}.
          runbook: docs/alerts.md#certificateexpires
      # Backups, renewals, whatever a timer starts: nobody would look.
      - alert: UnitFailed
        expr: node_systemd_unit_state{state="failed",name!~"sutazai-migration-check-.*"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The systemd unit {{ $labels.name }} on {{ $labels.host }} has failed.
          runbook: docs/alerts.md#unitfailed
      # These units have no metrics of their own. systemd unloads a disabled unit, which ends its series.
      - alert: UnitStopped
        expr: >-
          node_systemd_unit_state{state="active",
          name=~"(celery-worker@.*|keepalived|consul-dns|systemd-resolved|docker|pgbouncer|sutazai-(registrar|frozen-units|guard-.*-consul)).service"} == 0
          and max_over_time(node_systemd_unit_state{state="active"}[1d]) == 1
          and on (host, name) node_systemd_unit_state{state="inactive"} == 1
        for: 20s
        labels: {severity: warning}
        annotations:
          summary: The systemd unit {{ $labels.name }} on {{ $labels.host }} is stopped.
          runbook: docs/alerts.md#unitstopped
      # The host reports a process only after 10 seconds.
      - alert: UnitFrozen
        expr: sutazai_unit_frozen == 1
        labels: {severity: warning}
        annotations:
          summary: A process of {{ $labels.name }} on {{ $labels.host }} is suspended.
          runbook: docs/alerts.md#unitfrozen
      # A watchdog can end a hang of these units before another alert fires.
      - alert: UnitRestarted
        expr: increase(node_systemd_service_restart_total{name=~"(celery-worker@.*|pgbouncer|rabbitmq-server|systemd-resolved).service"}[5m]) > 0 <= 3
        labels: {severity: warning}
        annotations:
          summary: The systemd unit {{ $labels.name }} on {{ $labels.host }} was restarted after a crash or a hang.
          runbook: docs/alerts.md#unitrestarted
      # What systemd starts again never fails for it. A restart by hand isn't counted.
      - alert: UnitKeepsEnding
        expr: increase(node_systemd_service_restart_total[5m]) > 3
        labels: {severity: warning}
        annotations:
          summary: The systemd unit {{ $labels.name }} on {{ $labels.host }} is in a crash loop.
          runbook: docs/alerts.md#unitkeepsending
      # Sooner where it fills fast. Ansible's own mounts and those of containers are no disks.
      - alert: DiskFillsUp
        expr: >-
          node_filesystem_avail_bytes{fstype!~"tmpfs|ramfs|overlay|squashfs"} / node_filesystem_size_bytes < 0.1
          unless node_filesystem_readonly == 1
          or (predict_linear(node_filesystem_avail_bytes{fstype!~"tmpfs|ramfs|overlay|squashfs"}[1h], 6 * 3600) < 0
          and node_filesystem_avail_bytes / node_filesystem_size_bytes < 0.3)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The file system {{ $labels.mountpoint }} on {{ $labels.host }} is over 90% full or will be full within 6 hours.
          runbook: docs/alerts.md#diskfillsup
      - alert: MemoryRunsOut
        expr: node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes < 0.05
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.host }} has less than 5% of its memory available.
          runbook: docs/alerts.md#memoryrunsout
      - alert: CertificateExpiryCritical
        expr: consul_agent_tls_cert_expiry != 0 < 3 * 86400
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The TLS certificate of {{ $labels.host }} has expired or expires within 3 days.
          runbook: docs/alerts.md#certificateexpirycritical
      # A job of prometheus_extra_jobs may have no label host.
      - alert: TargetDown
        expr: up{host=""} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }} of the job {{ $labels.job }}.
          runbook: docs/alerts.md#targetdown
      - alert: NodeFilesystemAlmostOutOfSpace
        expr: >-
          node_filesystem_avail_bytes{fstype!~"tmpfs|ramfs|overlay|squashfs"} / node_filesystem_size_bytes < 0.03
          unless node_filesystem_readonly == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The file system {{ $labels.mountpoint }} on {{ $labels.host }} is over 97% full.
          runbook: docs/alerts.md#nodefilesystemalmostoutofspace
      # Btrfs reports 0 inodes.
      - alert: NodeFilesystemAlmostOutOfFiles
        expr: >-
          node_filesystem_files_free{fstype!~"tmpfs|ramfs|overlay|squashfs"} / (node_filesystem_files > 0) < 0.03
          unless node_filesystem_readonly == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The file system {{ $labels.mountpoint }} on {{ $labels.host }} has used over 97% of its inodes.
          runbook: docs/alerts.md#nodefilesystemalmostoutoffiles
      - alert: NodeFilesystemBecameReadOnly
        expr: node_filesystem_readonly{fstype!~"tmpfs|ramfs|overlay|squashfs"} == 1 and min_over_time(node_filesystem_readonly[1d]) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The file system {{ $labels.mountpoint }} on {{ $labels.host }} has become read-only.
          runbook: docs/alerts.md#nodefilesystembecamereadonly
      # The kernel's own offset is 0 on a host without NTP. A slow scrape adds up to 5 seconds.
      - alert: NodeClockSkewDetected
        expr: abs(node_time_seconds - timestamp(node_time_seconds)) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.host }} differs from the clock of Prometheus by more than 10 seconds.
          runbook: docs/alerts.md#nodeclockskewdetected
      # sutazai-host-report.timer writes the metrics of the next four alerts.
      - alert: DiskFullPredicted
        expr: min by (host, mountpoint) (sutazai_disk_full_days) < 14
        for: 3h
        labels: {severity: warning}
        annotations:
          summary: At its recent growth, the file system {{ $labels.mountpoint }} on {{ $labels.host }} will be full within 14 days.
          runbook: docs/alerts.md#diskfullpredicted
      - alert: SecurityUpdatesPending
        expr: count by (host) (min by (host, package) (sutazai_security_update_pending_timestamp_seconds) < time() - 2 * 86400)
        labels: {severity: warning}
        annotations:
          summary: Security updates for {{ $value }} packages have been pending on {{ $labels.host }} for over 2 days.
          runbook: docs/alerts.md#securityupdatespending
      - alert: SecurityIndexStale
        expr: max by (host) (sutazai_security_index_timestamp_seconds) < time() - 14 * 86400
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: The index of Debian's security updates on {{ $labels.host }} is missing or over 14 days old.
          runbook: docs/alerts.md#securityindexstale
      - alert: RebootPending
        expr: min by (host) (sutazai_reboot_pending_timestamp_seconds) < time() - 2 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: An update on {{ $labels.host }} has been waiting for a reboot for over 2 days.
          runbook: docs/alerts.md#rebootpending
