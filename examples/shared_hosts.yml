---
# The components of this platform share their hosts; docs/start/planning.md has the memory and CPU budget.
platform_shared_hosts: true
# false allows single instances, for a trial. Set it to true when the platform has grown to three hosts.
platform_high_availability: true

# The autoscaler keeps the number of agents between the minimum and the maximum.
agent_replicas: 3
agent_minimum_replicas: 3
agent_maximum_replicas: 12
autoscaler_rules:
  ai-agent:
    min_replicas: "{{ agent_minimum_replicas }}"
    max_replicas: "{{ agent_maximum_replicas }}"
    metrics:
      - {type: cpu, target: 70, scale_up_threshold: 80, scale_down_threshold: 30}
    cooldown: {scale_up: 60, scale_down: 300}
agent_reservation_cpus: 0.1
agent_reservation_memory_bytes: 268435456
agent_limit_cpus: 1
agent_limit_memory_bytes: 1073741824
agent_update_parallelism: 1
agent_rollback_parallelism: 1

# Each pool runs on every agent host. The autoscaler raises its concurrency when tasks are queued.
celery_pools:
  - {name: inference, queues: [inference], concurrency: 1, concurrency_max: 4, follow_model_slots: true, cpu_weight: 800}
  - {name: partition, partitions: true, concurrency: 1, concurrency_max: 5, cpu_weight: 800}
  - {name: health, queues: [health], concurrency: 1, cpu_weight: 400}
  - {name: processing, queues: [processing], concurrency: 1, concurrency_max: 2, cpu_weight: 200}
  - {name: training, queues: [training], concurrency: 1, cpu_weight: 50}

# Busy waiting would take CPU time from the other components.
rabbitmq_scheduler_busy_wait: false
