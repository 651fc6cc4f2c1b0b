---
# Beside the lab's hosts: two of them watch the platform and keep its traces, and one shows it.
all:
  children:
    monitoring:
      hosts:
        backup-1:
        client-1:
      vars:
        # Whoever wants to see what people are told listens there: tests/e2e/test_alertmanager.py.
        alertmanager_receivers:
          - webhook: {url: "http://127.0.0.1:9999/people"}
    victoriametrics:
      hosts:
        client-1:
    tracing:
      hosts:
        backup-1:
        client-1:
      vars: {jaeger_memory_bytes: 268435456, preflight_memory_needs_mb: {jaeger: 256}}
