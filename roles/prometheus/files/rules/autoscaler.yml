groups:
  - name: autoscaler
    rules:
      - alert: NobodyScales
        expr: max by (job) (sutazai_autoscaler_leader) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The autoscaler has no leader, so agents and workers are not being scaled.
          runbook: docs/alerts.md#nobodyscales
      # Deployments hold it for an hour at most.
      - alert: ScalingIsHeld
        expr: max by (job) (sutazai_autoscaler_held) == 1
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: The autoscaler has been paused for more than 2 hours.
          runbook: docs/alerts.md#scalingisheld
      - alert: ScalingIsBlind
        expr: max by (service, metric) (sutazai_autoscaler_metric_missing) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The autoscaler cannot read the {{ $labels.metric }} metric of {{ $labels.service }} and will not scale the service in.
          runbook: docs/alerts.md#scalingisblind
      - alert: NoMoreToScale
        expr: max by (service) (sutazai_autoscaler_wanted_replicas) > max by (service) (sutazai_autoscaler_max_replicas)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.service }} needs {{ $value }} replicas, which exceeds its configured maximum.
          runbook: docs/alerts.md#nomoretoscale
      - alert: SwarmServiceInOneFailureDomain
        expr: >-
          max by (swarm_service) (sutazai_swarm_used_failure_domains) == 1
          and max by (swarm_service) (sutazai_swarm_allowed_failure_domains) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: All running replicas of {{ $labels.swarm_service }} are in one failure domain.
          runbook: docs/alerts.md#swarmserviceinonefailuredomain
