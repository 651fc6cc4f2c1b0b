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
      # Consul's checks decide. If Consul has none, the scrapes of the servers' proxies decide.
      - alert: NoModelServer
        expr: >-
          max by (service) (label_replace(instance:up:or_overloaded{job=~"ollama|llama-server"} and up or up{job=~"ollama|llama-server"},
          "service", "$1", "job", "(.*)")
          unless on (service) sutazai_service_healthy
          or sutazai_service_healthy{service=~"ollama|llama-server"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No model is available. No {{ $labels.service }} server passes its health check.
          runbook: docs/alerts.md#nomodelserver
