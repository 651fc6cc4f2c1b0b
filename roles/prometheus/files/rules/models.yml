groups:
  - name: models
    rules:
      - alert: ModelsAreFull
        expr: min by (job) (sum by (job, host) (haproxy_backend_current_queue{job=~"ollama|llama-server",proxy=~"queue-.*"})) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Every model server has had queued requests for 10 minutes.
          runbook: docs/alerts.md#modelsarefull
      # The floor is on the errors, because a model server may get only a few requests a minute.
      - alert: AnswersFail
        expr: >-
          (sum by (job, host) (increase(haproxy_backend_http_responses_total{job=~"ollama|llama-server|chroma",code="5xx"}[5m])) >= 5)
          / sum by (job, host) (increase(haproxy_backend_http_responses_total{job=~"ollama|llama-server|chroma"}[5m])) > 0.05
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.job }} on {{ $labels.host }} returns a 5xx error for {{ $value | humanizePercentage }} of requests.
          runbook: docs/alerts.md#answersfail
