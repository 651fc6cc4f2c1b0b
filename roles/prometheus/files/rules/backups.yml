groups:
  - name: backups
    rules:
      # Until the first backup, the time counts from the installation. Of a Neo4j pair, only the primary takes backups.
      - record: component_host:sutazai_backup_age:seconds
        expr: >-
          time() - max by (component, host) (
            (sutazai_backup_last_success_timestamp_seconds or sutazai_backup_configured_timestamp_seconds)
            and sutazai_backup_max_age_seconds{component!="neo4j"}
          )
          or time() - (max by (component) (sutazai_backup_last_success_timestamp_seconds{component="neo4j"})
            or max by (component) (sutazai_backup_configured_timestamp_seconds{component="neo4j"}))
      # After a boot, a timer needs some minutes to repeat the backup that it missed.
      - alert: BackupTooOld
        expr: >-
          component_host:sutazai_backup_age:seconds > on (component) group_left () (max by (component) (sutazai_backup_max_age_seconds) > 0)
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.component }} has had no successful backup for {{ $value | humanizeDuration }}{{ with $labels.host }} on {{ . }}{{ end }}.
          runbook: docs/alerts.md#backuptooold
      - alert: HostMetricsMissing
        expr: >-
          max by (host) (sutazai_host_metrics_failed) == 1
          or max by (host) (up{job="units"} == 1 unless on (host) (time() - node_textfile_mtime_seconds{file=~"(.*/)?host.prom"} < 300))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.host }} does not report all metrics of its backups, PgBouncer and log shipper.
          runbook: docs/alerts.md#hostmetricsmissing
