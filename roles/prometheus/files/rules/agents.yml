groups:
  - name: agents
    rules:
      - alert: NoAgent
        expr: absent(up{job="ai-agent"} == 1) unless on () (up{job="ai-agent"} == 0 and instance:up:or_overloaded == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No agent responds to Prometheus.
          runbook: docs/alerts.md#noagent
