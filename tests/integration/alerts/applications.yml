# `promtool test rules`, by tests/integration/test_alert_rules.py.
rule_files:
  - ../../../roles/prometheus/files/rules/applications.yml
evaluation_interval: 10s
tests:
  - name: a start and a restart are silent, and a service that stays down is reported
    interval: 10s
    input_series:
      - {series: 'sutazai_application_healthy_instances{service="app-shop-api"}', values: 0x2 1x5 0x8 2x15}
      - {series: 'sutazai_application_healthy_instances{service="app-shop-planner"}', values: 1x5 0x5 stale 0x5 stale 0x15}
    alert_rule_test:
      - {eval_time: 150s, alertname: ApplicationServiceDown}
      - eval_time: 4m
        alertname: ApplicationServiceDown
        exp_alerts:
          - exp_labels: {severity: critical, service: app-shop-planner}
            exp_annotations:
              summary: The service app-shop-planner has no healthy instance, so its route fails.
              runbook: docs/alerts.md#applicationservicedown
