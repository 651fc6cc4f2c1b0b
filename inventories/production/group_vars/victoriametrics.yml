---
# Dashboards are at https://victoriametrics.service.consul:8428/vmui/#/dashboards. Log in as `operator` with prometheus_password (docs/operate/monitoring.md).

victoriametrics_password: "{{ prometheus_password }}"

# victoriametrics_retention_days: 365
