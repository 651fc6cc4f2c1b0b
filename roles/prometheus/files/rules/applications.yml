groups:
  - name: applications
    rules:
      # The range bridges the gaps in which a failing container is not registered.
      - alert: ApplicationServiceDown
        expr: max by (service) (max_over_time(sutazai_application_healthy_instances[1m])) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The service {{ $labels.service }} has no healthy instance, so its route fails.
          runbook: docs/alerts.md#applicationservicedown
