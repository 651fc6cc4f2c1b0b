---
# Metrics, alerts, logs and traces. RabbitMQ gives Prometheus a service to discover, and like_server a data disk to measure.
platforms:
  - name: molecule-monitoring-1
    groups: [prepare_base, prepare_pki, prepare_consul, monitoring, consul_servers, victoriametrics, tracing]
  - name: molecule-monitoring-2
    groups: [prepare_base, prepare_pki, prepare_consul, prepare_rabbitmq, monitoring, rabbitmq, logs, like_server]
provisioner:
  env:
    MOLECULE_TESTS: consul_service exporter prometheus alertmanager victoriametrics victorialogs log_shipper jaeger otel_collector
  inventory:
    group_vars:
      all:
        alertmanager_receivers:
          - webhook: {url: "http://127.0.0.1:9999/people"} # the tests listen there
        jaeger_artifact_member: jaeger
        jaeger_password: "{{ prometheus_password }}"
        jaeger_memory_bytes: 268435456
        victorialogs_password: "{{ prometheus_password }}"
        victoriametrics_password: "{{ prometheus_password }}"
