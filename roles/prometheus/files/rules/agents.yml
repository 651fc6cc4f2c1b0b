groups:
  - name: agents
    rules:
      - alert: NoAgent
        expr: absent(up{job="ai-agent"} == 1) unless on () instance:up:overloaded{job="ai-agent"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No agent responds to Prometheus.
          runbook: docs/alerts.md#noagent
