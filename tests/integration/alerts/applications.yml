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
              summary: The service app-shop-planner has no healthy instance.
              runbook: docs/alerts.md#applicationservicedown
  - name: a service without a running container has one alert, with or without a route
    interval: 10s
    input_series:
      - {series: 'sutazai_application_desired_replicas{host="manager-1",service="app-shop-api",swarm_service="shop_api"}', values: 2x90}
      - {series: 'sutazai_application_running_replicas{host="manager-1",service="app-shop-api",swarm_service="shop_api"}', values: 2x5 0x84}
      - {series: 'sutazai_application_desired_replicas{host="manager-2",service="app-shop-api",swarm_service="shop_api"}', values: 2x90}
      - {series: 'sutazai_application_running_replicas{host="manager-2",service="app-shop-api",swarm_service="shop_api"}', values: 2x5 0x84}
      - {series: 'sutazai_application_healthy_instances{service="app-shop-api"}', values: 2x5 0x20 stale}
      - {series: 'sutazai_application_desired_replicas{host="manager-1",service="app-shop-worker",swarm_service="shop_worker"}', values: 1x90}
      - {series: 'sutazai_application_running_replicas{host="manager-1",service="app-shop-worker",swarm_service="shop_worker"}', values: 0x90}
    alert_rule_test:
      - {eval_time: 110s, alertname: ApplicationServiceDown}
      - eval_time: 4m
        alertname: ApplicationServiceDown
        exp_alerts: &down
          - exp_labels: {severity: critical, service: app-shop-api}
            exp_annotations:
              summary: The service app-shop-api has no healthy instance.
              runbook: docs/alerts.md#applicationservicedown
          - exp_labels: {severity: critical, service: app-shop-worker}
            exp_annotations:
              summary: The service app-shop-worker has no healthy instance.
              runbook: docs/alerts.md#applicationservicedown
      - {eval_time: 15m, alertname: ApplicationServiceDown, exp_alerts: *down}
      - {eval_time: 15m, alertname: ApplicationReplicasMissing}
  - name: a service that is scaled to zero, starts, restarts or is removed is silent
    interval: 10s
    input_series:
      - {series: 'sutazai_application_desired_replicas{host="manager-1",service="app-shop-off",swarm_service="shop_off"}', values: 0x30}
      - {series: 'sutazai_application_running_replicas{host="manager-1",service="app-shop-off",swarm_service="shop_off"}', values: 0x30}
      - {series: 'sutazai_application_desired_replicas{host="manager-1",service="app-shop-starts",swarm_service="shop_starts"}', values: 0x14 1x15}
      - {series: 'sutazai_application_running_replicas{host="manager-1",service="app-shop-starts",swarm_service="shop_starts"}', values: 0x24 1x5}
      - {series: 'sutazai_application_desired_replicas{host="manager-1",service="app-shop-restarts",swarm_service="shop_restarts"}', values: 1x30}
      - {series: 'sutazai_application_running_replicas{host="manager-1",service="app-shop-restarts",swarm_service="shop_restarts"}', values: 1x14 0x9 1x5}
      - {series: 'sutazai_application_desired_replicas{host="manager-1",service="app-shop-removed",swarm_service="shop_removed"}', values: 1x8 stale}
      - {series: 'sutazai_application_running_replicas{host="manager-1",service="app-shop-removed",swarm_service="shop_removed"}', values: 0x8 stale}
    alert_rule_test:
      - {eval_time: 130s, alertname: ApplicationServiceDown}
      - {eval_time: 4m, alertname: ApplicationServiceDown}
  - name: missing replicas are a warning after 10 minutes, also if a manager stops reporting
    interval: 10s
    input_series:
      - {series: 'sutazai_application_desired_replicas{host="manager-1",service="app-shop-api",swarm_service="shop_api"}', values: 3x20 stale}
      - {series: 'sutazai_application_running_replicas{host="manager-1",service="app-shop-api",swarm_service="shop_api"}', values: 2x20 stale}
      - {series: 'sutazai_application_desired_replicas{host="manager-2",service="app-shop-api",swarm_service="shop_api"}', values: 3x70}
      - {series: 'sutazai_application_running_replicas{host="manager-2",service="app-shop-api",swarm_service="shop_api"}', values: 2x70}
      - {series: 'sutazai_application_desired_replicas{host="manager-1",service="app-shop-worker",swarm_service="shop_worker"}', values: 3x70}
      - {series: 'sutazai_application_running_replicas{host="manager-1",service="app-shop-worker",swarm_service="shop_worker"}', values: 2x50 3x19}
    alert_rule_test:
      - {eval_time: 590s, alertname: ApplicationReplicasMissing}
      - {eval_time: 10m, alertname: ApplicationServiceDown}
      - eval_time: 10m
        alertname: ApplicationReplicasMissing
        exp_alerts:
          - exp_labels: {severity: warning, service: app-shop-api, swarm_service: shop_api}
            exp_annotations:
              summary: The service app-shop-api has had fewer replicas than desired for 10 minutes.
              runbook: docs/alerts.md#applicationreplicasmissing
  - name: a short self-heal is silent, and a lost mount and a lasting backlog are reported
    interval: 1m
    input_series:
      - {series: 'sutazai_volumes_connected_copies{host="a"}', values: 2x4 3x14 0x20}
      - {series: 'sutazai_volumes_unhealed_files{host="b"}', values: 9x8 0x10 5x20}
    alert_rule_test:
      - {eval_time: 4m, alertname: VolumesUnavailable}
      - {eval_time: 30m, alertname: VolumesDegraded}
      - eval_time: 25m
        alertname: VolumesUnavailable
        exp_alerts:
          - exp_labels: {severity: critical, host: a}
            exp_annotations:
              summary: a cannot use the replicated volumes.
              runbook: docs/alerts.md#volumesunavailable
      - eval_time: 37m
        alertname: VolumesDegraded
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A copy of the replicated volumes has been down or incomplete for 15 minutes.
              runbook: docs/alerts.md#volumesdegraded
