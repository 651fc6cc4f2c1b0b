---
# Monitoring: metrics, alerts, logs and traces (docs/operate/monitoring.md). Without this file, no alert is sent when a host fails.
all:
  children:
    monitoring: # two hosts; each scrapes all targets, including the other host
      hosts:
        monitoring-1: {platform_address: 10.20.0.91, platform_failure_domain: rack-a}
        monitoring-2: {platform_address: 10.20.0.92, platform_failure_domain: rack-b}
    victoriametrics: # dashboards, and metrics with one year of retention
      hosts:
        monitoring-1:
        monitoring-2:
    logs: # the logs of all hosts and containers
      hosts:
        monitoring-1:
        monitoring-2:
    tracing: # request traces, for latency analysis
      hosts:
        monitoring-1:
        monitoring-2:
    # grafana: optional, the same dashboards in Grafana (docs/operate/monitoring.md)
    flower: # web UI for the workers
      hosts:
        monitoring-1:
