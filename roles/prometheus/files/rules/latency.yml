groups:
  - name: latency
    rules:
      - record: job:sutazai_model_requests:increase5m
        expr: >-
          sum by (job) (
            increase(sutazai_agent_request_seconds_count{method="POST",route=~"/v1/(tasks|chat/completions|completions|responses|messages|embeddings)"}[5m]))
      # The role replaces the bucket with prometheus_latency_objective_seconds.
      - record: job:sutazai_model_requests_slow:increase5m
        expr: >-
          sum by (job) (
            increase(sutazai_agent_request_seconds_count{method="POST",route=~"/v1/(tasks|chat/completions|completions|responses|messages|embeddings)"}[5m])
          - ignoring (le) increase(sutazai_agent_request_seconds_bucket{le="120.0",method="POST"}[5m]))
      - record: job:sutazai_model_requests_slow_per_request:ratio_rate30m
        expr: sum_over_time(job:sutazai_model_requests_slow:increase5m[30m]) / sum_over_time(job:sutazai_model_requests:increase5m[30m])
      - record: job:sutazai_model_requests_slow_per_request:ratio_rate1h
        expr: sum_over_time(job:sutazai_model_requests_slow:increase5m[1h]) / sum_over_time(job:sutazai_model_requests:increase5m[1h])
      - record: job:sutazai_model_requests_slow_per_request:ratio_rate6h
        expr: sum_over_time(job:sutazai_model_requests_slow:increase5m[6h]) / sum_over_time(job:sutazai_model_requests:increase5m[6h])
      # The objective is 99%. With a step of 1 minute, the subquery counts each request five times.
      - alert: LatencyBudgetBurnFast
        expr: >-
          job:sutazai_model_requests_slow_per_request:ratio_rate1h > 14.4 * 0.01
          and job:sutazai_model_requests_slow:increase5m / job:sutazai_model_requests:increase5m > 14.4 * 0.01
          and sum_over_time(job:sutazai_model_requests_slow:increase5m[1h:1m]) / 5 >= 10
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: In the last hour, {{ $value | humanizePercentage }} of the requests to models missed the latency objective.
          runbook: docs/alerts.md#latencybudgetburnfast
      - alert: LatencyBudgetBurnSlow
        expr: >-
          job:sutazai_model_requests_slow_per_request:ratio_rate6h > 6 * 0.01
          and job:sutazai_model_requests_slow_per_request:ratio_rate30m > 6 * 0.01
          and sum_over_time(job:sutazai_model_requests_slow:increase5m[6h:1m]) / 5 >= 10
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: In the last 6 hours, {{ $value | humanizePercentage }} of the requests to models missed the latency objective.
          runbook: docs/alerts.md#latencybudgetburnslow
