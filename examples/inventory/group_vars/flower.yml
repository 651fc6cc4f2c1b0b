---
# Flower, the web UI for the Celery workers (docs/run/workers.md). Log in at https://flower.service.consul:5555/ as `operator`.

# flower_read_only: true
