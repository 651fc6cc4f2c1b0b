---
# Hosts that run the AI agent containers (docs/run/workers.md) and the Celery workers (docs/run/workers.md).

# One worker pool per priority. Each limit applies to the pool's whole systemd unit.
# celery_pools:
#   - {name: inference, queues: [inference], concurrency: 8, follow_model_slots: true, cpu_weight: 800, memory_max_bytes: 8589934592}
#   - {name: partition, partitions: true, concurrency: 1, cpu_weight: 800}
#   - {name: health, queues: [health], concurrency: 1, cpu_weight: 400}
#   - {name: processing, queues: [processing], concurrency: 2, cpu_weight: 200}
#   - {name: training, queues: [training], concurrency: 1, cpu_weight: 50}
