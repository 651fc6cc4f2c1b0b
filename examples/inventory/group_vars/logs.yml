---
# Logs are at https://victorialogs.service.consul:9428/select/vmui/. Log in as `operator` with prometheus_password (docs/operate/monitoring.md#search-the-logs).

victorialogs_password: "{{ prometheus_password }}"

# victorialogs_retention_days: 30
# victorialogs_retention_max_bytes: 5368709120
