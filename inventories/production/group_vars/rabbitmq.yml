---
# RabbitMQ with quorum queues. Clients connect to rabbitmq.service.consul:5671 (TLS).

# RabbitMQ blocks publishers when memory use is above, or free disk space is below, these limits.
# rabbitmq_memory_high_watermark_percent: 60
# rabbitmq_disk_free_limit_bytes: 2147483648

# Exchanges and queues that replace the role's defaults (roles/rabbitmq/README.md). Each queue gets a dead-letter exchange and a delivery limit.
# rabbitmq_topology:
#   exchanges:
#     - {name: tasks, type: topic}
#   queues:
#     - {name: inference, priority: 10, bindings: [{exchange: tasks, routing_key: ai.inference}]}
#   partitions:
#     - {name: ai.tasks, partitions: 10, partition_by: agent_id, exchange: tasks}
# rabbitmq_delivery_limit: 20

# The queue dead-letters drops its oldest messages above these limits, and each message after this time.
# rabbitmq_dead_letters_max_bytes: 1073741824
# rabbitmq_dead_letters_max_messages: 10000
# rabbitmq_dead_letters_expiry_seconds: 1209600

# Additional policies. Only one policy applies to a queue, so repeat the dead-letter exchange in yours.
# Preflight rejects mirroring (ha-mode), which RabbitMQ 4.0 removed.
# rabbitmq_policies:
#   - name: short
#     pattern: ^health$
#     definition: {max-length: 1000, dead-letter-exchange: dead-letters, delivery-limit: 20}

# The role creates the users for the agents, the workers, the autoscaler and Flower (docs/run/workers.md). This list replaces the default user `application`.
# rabbitmq_users:
#   - {name: application, password: "{{ rabbitmq_application_password }}", permissions: [{vhost: /}]}
#   - {name: reports, password: "{{ vault_reports_password }}", permissions: [{vhost: /, configure: ^$, write: ^$, read: ^reports$}]}
