groups:
  - name: logs
    rules:
      - alert: LogShipperDown
        expr: node_systemd_unit_state{name="sutazai-log-shipper.service",state="active"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: The log shipper on {{ $labels.host }} is not running.
          runbook: docs/alerts.md#logshipperdown
      # The queue of a busy host is never empty, but shrinks at times. A store that is down has an alert of its own.
      - alert: LogsNotShipped
        expr: >-
          (delta(sutazai_log_queue_lines[5m]) > 0 and resets(sutazai_log_queue_lines[5m]) == 0 or sutazai_log_queue_lines > 10000)
          unless on (store) label_replace(up{job="victorialogs"} == 0, "store", "$1", "instance", "(.*)")
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.host }} cannot send its logs to the store {{ $labels.store }}.
          runbook: docs/alerts.md#logsnotshipped
      - alert: LogsDropped
        expr: increase(sutazai_log_dropped_lines_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.host }} has dropped log lines for the store {{ $labels.store }}.
          runbook: docs/alerts.md#logsdropped
      - alert: LogStoreReadOnly
        expr: max by (host) (vl_storage_is_read_only) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: VictoriaLogs on {{ $labels.host }} accepts no logs, because its disk is almost full.
          runbook: docs/alerts.md#logstorereadonly
