---
- name: Install the node exporters
  hosts: all
  become: true
  roles:
    - sutazai.platform.exporter

- name: Install Alertmanager and Prometheus
  hosts: monitoring
  become: true
  roles:
    - sutazai.platform.alertmanager
    - sutazai.platform.prometheus

- name: Install VictoriaMetrics
  hosts: victoriametrics
  become: true
  roles:
    - sutazai.platform.victoriametrics

- name: Install VictoriaLogs
  hosts: logs
  become: true
  roles:
    - sutazai.platform.victorialogs

- name: Install the log shippers
  hosts: all
  become: true
  roles:
    - sutazai.platform.log_shipper

- name: Install Jaeger and the OpenTelemetry Collector
  hosts: tracing
  become: true
  roles:
    - sutazai.platform.jaeger
    - sutazai.platform.otel_collector
