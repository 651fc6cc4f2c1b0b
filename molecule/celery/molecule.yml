---
# With a broker of one node on the same host, whose user has only the rights that the role rabbitmq gives it by itself, and a
# single Redis server with its sentinel.
platforms:
  - name: molecule-celery-1
    groups: [prepare_base, prepare_pki, prepare_rabbitmq, prepare_redis, prepare_runtime, rabbitmq, redis, agents, converge]
provisioner:
  inventory:
    group_vars:
      converge:
        rabbitmq_register_service: false
        rabbitmq_users:
          - name: celery
            password: "{{ celery_rabbitmq_password }}"
            permissions:
              - vhost: /
                configure: ^(celery.*|.*celery\.pidbox)$$
                write: ^(celery.*|.*celery\.pidbox|tasks|inference|health|processing|training|history|ai\.tasks\..*)$$
                read: ^(celery.*|.*celery\.pidbox|tasks|inference|health|processing|training|history|ai\.tasks\..*|dead\-letters)$$
        celery_inference_backend: echo
        redis_mode: sentinel
        redis_register_service: false
        celery_redis_password: "{{ redis_application_password }}"
        celery_partitions: 2
        rabbitmq_topology:
          exchanges:
            - {name: tasks, type: topic}
          queues:
            - {name: inference, priority: 10, bindings: [{exchange: tasks, routing_key: ai.inference}]}
            - {name: health, priority: 8, bindings: [{exchange: tasks, routing_key: system.health}]}
            - {name: processing, priority: 5, bindings: [{exchange: tasks, routing_key: data.proc}]}
            - {name: training, priority: 3, bindings: [{exchange: tasks, routing_key: ai.training}]}
          partitions:
            - {name: ai.tasks, partitions: 2, partition_by: agent_id, routing_key_pattern: "ai.tasks.{partition}", exchange: tasks}
