groups:
  - name: availability
    rules:
      - record: job:sutazai_edge_errors:increase5m
        expr: sum by (job) (increase(haproxy_backend_http_responses_total{job="edge",code="5xx"}[5m]))
      - record: job:sutazai_edge_errors_per_request:ratio_rate5m
        expr: job:sutazai_edge_errors:increase5m / sum by (job) (increase(haproxy_backend_http_responses_total{job="edge"}[5m]))
      - record: job:sutazai_edge_requests:increase5m
        expr: sum by (job) (increase(haproxy_backend_http_responses_total{job="edge"}[5m]))
      - record: job:sutazai_edge_errors:increase30m
        expr: sum by (job) (increase(haproxy_backend_http_responses_total{job="edge",code="5xx"}[30m]))
      - record: job:sutazai_edge_errors_per_request:ratio_rate30m
        expr: job:sutazai_edge_errors:increase30m / sum by (job) (increase(haproxy_backend_http_responses_total{job="edge"}[30m]))
      - record: job:sutazai_edge_errors:increase1h
        expr: sum by (job) (increase(haproxy_backend_http_responses_total{job="edge",code="5xx"}[1h]))
      - record: job:sutazai_edge_errors_per_request:ratio_rate1h
        expr: job:sutazai_edge_errors:increase1h / sum by (job) (increase(haproxy_backend_http_responses_total{job="edge"}[1h]))
      - record: job:sutazai_edge_errors:increase6h
        expr: sum by (job) (increase(haproxy_backend_http_responses_total{job="edge",code="5xx"}[6h]))
      - record: job:sutazai_edge_errors_per_request:ratio_rate6h
        expr: job:sutazai_edge_errors:increase6h / sum by (job) (increase(haproxy_backend_http_responses_total{job="edge"}[6h]))
      # The objective is 99.99%. The windows and burn rates are those of "Alerting on SLOs" in Google's SRE Workbook.
      - alert: ErrorBudgetBurnFast
        expr: >-
          job:sutazai_edge_errors_per_request:ratio_rate1h > 14.4 * 0.0001 and job:sutazai_edge_errors_per_request:ratio_rate5m > 14.4 * 0.0001
          and job:sutazai_edge_errors:increase1h >= 10
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Failed requests have used over 2% of the 30-day error budget in the last hour.
          runbook: docs/alerts.md#errorbudgetburnfast
      - alert: ErrorBudgetBurnSlow
        expr: >-
          job:sutazai_edge_errors_per_request:ratio_rate6h > 6 * 0.0001 and job:sutazai_edge_errors_per_request:ratio_rate30m > 6 * 0.0001
          and job:sutazai_edge_errors:increase6h >= 10
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Failed requests have used over 5% of the 30-day error budget in the last 6 hours.
          runbook: docs/alerts.md#errorbudgetburnslow
