groups:
  - name: monitoring
    rules:
      # Alertmanager repeats a failed notification. `for` exceeds twice the range, so two isolated failures do not fire.
      - alert: AlertmanagerFailedToSendAlerts
        expr: sum by (host, integration) (increase(alertmanager_notifications_failed_total[150s])) > 0
        for: 6m
        labels: {severity: critical}
        annotations:
          summary: Alertmanager on {{ $labels.host }} cannot send notifications to {{ $labels.integration }}.
          runbook: docs/alerts.md#alertmanagerfailedtosendalerts
      - alert: AlertmanagerFailedReload
        expr: alertmanager_config_last_reload_successful == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Alertmanager on {{ $labels.host }} has rejected its configuration.
          runbook: docs/alerts.md#alertmanagerfailedreload
      - alert: PrometheusBadConfig
        expr: prometheus_config_last_reload_successful == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Prometheus on {{ $labels.host }} has rejected its configuration.
          runbook: docs/alerts.md#prometheusbadconfig
      - alert: PrometheusRuleFailures
        expr: sum by (host, rule_group) (increase(prometheus_rule_evaluation_failures_total[150s])) > 0
        for: 6m
        labels: {severity: critical}
        annotations:
          summary: Prometheus on {{ $labels.host }} cannot evaluate a rule in {{ $labels.rule_group }}.
          runbook: docs/alerts.md#prometheusrulefailures
      # At the longest interval, Prometheus repeats an alert every 2 minutes.
      - alert: PrometheusDropsAlerts
        expr: sum by (host) (increase(prometheus_notifications_dropped_total[3m])) > 0
        for: 7m
        labels: {severity: critical}
        annotations:
          summary: Prometheus on {{ $labels.host }} reaches no Alertmanager, and drops its alerts.
          runbook: docs/alerts.md#prometheusdropsalerts
      - alert: PrometheusRemoteStorageFailures
        expr: >-
          sum by (host, url) (increase(prometheus_remote_storage_samples_failed_total[5m])
          + increase(prometheus_remote_storage_samples_retried_total[5m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Prometheus on {{ $labels.host }} cannot write to {{ $labels.url }}.
          runbook: docs/alerts.md#prometheusremotestoragefailures
      # A blocking query returns after 64 seconds at most, and a sample can be 60 seconds old.
      - alert: ConsulDiscoveryStale
        expr: >-
          time() - min by (host) (sutazai_consul_last_read_timestamp_seconds) > 150
          or (max by (host) (sutazai_consul_leader_known) == 1 and on () max(up{job="consul"}) == 0
          unless on () instance:up:or_overloaded{job="consul"} == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Prometheus on {{ $labels.host }} cannot read Consul, so new services and failing checks go unnoticed.
          runbook: docs/alerts.md#consuldiscoverystale
