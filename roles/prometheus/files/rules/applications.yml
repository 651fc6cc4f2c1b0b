groups:
  - name: applications
    rules:
      # Consul knows the services with a route, and the Swarm knows all. Both have the same label, so a service has one alert.
      # The first range bridges the gaps in which a failing container is not registered. The offset gives a new service time to start.
      - alert: ApplicationServiceDown
        expr: >-
          max by (service) (max_over_time(sutazai_application_healthy_instances[1m])) == 0
          or max by (service) (
            max by (service, swarm_service) (max_over_time(sutazai_application_running_replicas[1m])) == 0
            and on (swarm_service) sutazai_application_desired_replicas > 0
            and on (swarm_service) sutazai_application_desired_replicas offset 1m > 0
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The service {{ $labels.service }} has no healthy instance.
          runbook: docs/alerts.md#applicationservicedown
      - alert: ApplicationReplicasMissing
        expr: >-
          (max by (service, swarm_service) (sutazai_application_running_replicas) > 0)
          < max by (service, swarm_service) (sutazai_application_desired_replicas)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The service {{ $labels.service }} has had fewer replicas than desired for 10 minutes.
          runbook: docs/alerts.md#applicationreplicasmissing
      - alert: VolumesUnavailable
        expr: max by (host) (sutazai_volumes_connected_copies) < 2
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.host }} cannot use the replicated volumes."
          runbook: docs/alerts.md#volumesunavailable
      - alert: VolumesDegraded
        expr: count(sutazai_volumes_connected_copies == 2 or sutazai_volumes_unhealed_files > 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A copy of the replicated volumes has been down or incomplete for 15 minutes.
          runbook: docs/alerts.md#volumesdegraded
