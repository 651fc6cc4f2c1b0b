# `promtool test rules`, by tests/integration/test_alert_rules.py.
rule_files:
  - ../../../roles/prometheus/files/rules/models.yml
  - ../../../roles/prometheus/files/rules/autoscaler.yml
evaluation_interval: 10s
tests:
  - name: models answer and the autoscaler decides
    interval: 10s
    input_series:
      - {series: 'haproxy_backend_current_queue{job="ollama",host="model-1",proxy="queue-11434"}', values: 3x800}
      - {series: 'haproxy_backend_current_queue{job="ollama",host="model-2",proxy="queue-11434"}', values: 0x800}
      - {series: 'haproxy_backend_http_responses_total{job="ollama",host="model-1",proxy="queue-11434",code="2xx"}', values: 0+9x800}
      - {series: 'haproxy_backend_http_responses_total{job="ollama",host="model-1",proxy="queue-11434",code="5xx"}', values: 0x800}
      # One of the few that ask.
      - {series: 'haproxy_backend_http_responses_total{job="ollama",host="model-2",proxy="queue-11434",code="5xx"}', values: 0x20 1x779}
      - {series: 'sutazai_autoscaler_leader{job="autoscaler",host="manager-1"}', values: 1x800}
      - {series: 'sutazai_autoscaler_leader{job="autoscaler",host="manager-2"}', values: 0x800}
      # A deployment of an hour.
      - {series: 'sutazai_autoscaler_held{job="autoscaler",host="manager-1"}', values: 0x20 1x360 0x400}
      - {series: 'sutazai_autoscaler_metric_missing{job="autoscaler",host="manager-1",service="ai-agent",metric="cpu"}', values: 0x800}
      - {series: 'sutazai_autoscaler_wanted_replicas{job="autoscaler",host="manager-1",service="ai-agent",metric="cpu"}', values: 50x800}
      - {series: 'sutazai_autoscaler_max_replicas{job="autoscaler",host="manager-1",service="ai-agent"}', values: 50x800}
    alert_rule_test:
      - {eval_time: 2h, alertname: ModelsAreFull}
      - {eval_time: 5m, alertname: AnswersFail}
      - {eval_time: 2h, alertname: NobodyScales}
      - {eval_time: 2h, alertname: ScalingIsHeld}
      - {eval_time: 2h, alertname: ScalingIsBlind}
      - {eval_time: 2h, alertname: NoMoreToScale}
  - name: models are full and fail, and the autoscaler can't help
    interval: 10s
    input_series:
      - {series: 'haproxy_backend_current_queue{job="ollama",host="model-1",proxy="queue-11434"}', values: 3x800}
      - {series: 'haproxy_backend_current_queue{job="ollama",host="model-2",proxy="queue-11434"}', values: 1x800}
      - {series: 'haproxy_backend_current_queue{job="ollama",host="model-2",proxy="queue-11434-embed"}', values: 0x800}
      - {series: 'haproxy_backend_http_responses_total{job="ollama",host="model-1",proxy="queue-11434",code="2xx"}', values: 0+9x800}
      - {series: 'haproxy_backend_http_responses_total{job="ollama",host="model-1",proxy="queue-11434",code="5xx"}', values: 0+1x800}
      - {series: 'sutazai_autoscaler_leader{job="autoscaler",host="manager-1"}', values: 0x800}
      - {series: 'sutazai_autoscaler_held{job="autoscaler",host="manager-2"}', values: 1x800}
      - {series: 'sutazai_autoscaler_metric_missing{job="autoscaler",host="manager-2",service="ai-agent",metric="cpu"}', values: 1x800}
      - {series: 'sutazai_autoscaler_wanted_replicas{job="autoscaler",host="manager-2",service="ai-agent",metric="cpu"}', values: 60x800}
      - {series: 'sutazai_autoscaler_max_replicas{job="autoscaler",host="manager-2",service="ai-agent"}', values: 50x800}
    alert_rule_test:
      - eval_time: 10m
        alertname: ModelsAreFull
        exp_alerts:
          - exp_labels: {severity: warning, job: ollama}
            exp_annotations:
              summary: "Every model server has had queued requests for 10 minutes."
              runbook: docs/alerts.md#modelsarefull
      - eval_time: 10m
        alertname: AnswersFail
        exp_alerts:
          - exp_labels: {severity: warning, job: ollama, host: model-1}
            exp_annotations:
              summary: "ollama on model-1 returns a 5xx error for 10% of requests."
              runbook: docs/alerts.md#answersfail
      - eval_time: 2m
        alertname: NobodyScales
        exp_alerts:
          - exp_labels: {severity: warning, job: autoscaler}
            exp_annotations:
              summary: "The autoscaler has no leader, so agents and workers are not being scaled."
              runbook: docs/alerts.md#nobodyscales
      - eval_time: 2h
        alertname: ScalingIsHeld
        exp_alerts:
          - exp_labels: {severity: warning, job: autoscaler}
            exp_annotations: {summary: "The autoscaler has been paused for more than 2 hours.", runbook: docs/alerts.md#scalingisheld}
      - eval_time: 10m
        alertname: ScalingIsBlind
        exp_alerts:
          - exp_labels: {severity: warning, service: ai-agent, metric: cpu}
            exp_annotations:
              summary: "The autoscaler cannot read the cpu metric of ai-agent and will not scale the service in."
              runbook: docs/alerts.md#scalingisblind
      - eval_time: 10m
        alertname: NoMoreToScale
        exp_alerts:
          - exp_labels: {severity: warning, service: ai-agent}
            exp_annotations:
              summary: "ai-agent needs 60 replicas, which exceeds its configured maximum."
              runbook: docs/alerts.md#nomoretoscale
  - name: one service could use more failure domains, and one is pinned to a host
    interval: 1m
    input_series:
      - {series: 'sutazai_swarm_used_failure_domains{host="manager-1",swarm_service="ai-agent"}', values: 1x15 3x15}
      - {series: 'sutazai_swarm_allowed_failure_domains{host="manager-1",swarm_service="ai-agent"}', values: 3x30}
      - {series: 'sutazai_swarm_used_failure_domains{host="manager-1",swarm_service="shop_files"}', values: 1x30}
      - {series: 'sutazai_swarm_allowed_failure_domains{host="manager-1",swarm_service="shop_files"}', values: 1x30}
    alert_rule_test:
      - {eval_time: 9m, alertname: SwarmServiceInOneFailureDomain}
      - eval_time: 11m
        alertname: SwarmServiceInOneFailureDomain
        exp_alerts:
          - exp_labels: {severity: warning, swarm_service: ai-agent}
            exp_annotations:
              summary: All running replicas of ai-agent are in one failure domain.
              runbook: docs/alerts.md#swarmserviceinonefailuredomain
      - {eval_time: 20m, alertname: SwarmServiceInOneFailureDomain}
