---
# Jaeger shows traces at https://jaeger.service.consul:16686. Log in as `operator` with prometheus_password (docs/operate/monitoring.md).

jaeger_password: "{{ prometheus_password }}"

# jaeger_retention_hours: 168
