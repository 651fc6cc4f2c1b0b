groups:
  - name: rabbitmq
    rules:
      # Failed scrapes do not count while one node is connected (state 3) to enough others.
      - alert: RabbitMQHasNoMajority
        expr: >-
          sum by (job) (up{job="rabbitmq"}) * 2 <= count by (job) (up{job="rabbitmq"})
          unless (max by (job) (count by (job, host) (erlang_vm_dist_node_state{job="rabbitmq",peer=~"rabbit@.+"} == 3)) + 1) * 2
          > count by (job) (up{job="rabbitmq"})
          unless on (job) (up == 0 and instance:up:or_overloaded == 1)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: RabbitMQ has lost quorum. At least half of the nodes are down, so queues accept no messages.
          runbook: docs/alerts.md#rabbitmqhasnomajority
      # The memory alarm flaps.
      - alert: RabbitMQStopsPublishers
        expr: rabbitmq_alarms_memory_used_watermark == 1 or rabbitmq_alarms_free_disk_space_watermark == 1
        keep_firing_for: 5m
        labels: {severity: critical}
        annotations:
          summary: RabbitMQ on {{ $labels.host }} has a memory or disk alarm, which blocks publishers on all nodes.
          runbook: docs/alerts.md#rabbitmqstopspublishers
      - alert: QueueGrows
        expr: sum by (vhost, queue) (max by (vhost, queue, host) (rabbitmq_detailed_queue_messages_ready)) > 1000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Queue {{ $labels.queue }} has a backlog of {{ $value }} messages.
          runbook: docs/alerts.md#queuegrows
      - alert: NobodyWorks
        expr: >-
          max by (vhost, queue) (rabbitmq_detailed_queue_messages_ready{queue!~".*dead-letters.*|celery_delayed_.*"}) > 0
          unless max by (vhost, queue) (rabbitmq_detailed_queue_consumers) > 0
          unless max by (vhost, queue) (max_over_time(rabbitmq_detailed_queue_consumers{vhost=~"app-.+"}[1d])) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Queue {{ $labels.queue }} has messages but no consumers.
          runbook: docs/alerts.md#nobodyworks
      - alert: RabbitMQNewDeadLetters
        expr: >-
          max by (vhost, queue) (rabbitmq_detailed_queue_messages_ready{queue=~".*dead-letters.*"}
          - min_over_time(rabbitmq_detailed_queue_messages_ready{queue=~".*dead-letters.*"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Queue {{ $labels.queue }} has received {{ $value }} dead letters in the last 15 minutes.
          runbook: docs/alerts.md#rabbitmqnewdeadletters
      # resets() counts the decreases.
      - alert: RabbitMQQueueStalled
        expr: >-
          max by (vhost, queue) (rabbitmq_detailed_queue_messages_ready{queue!~".*dead-letters.*|celery_delayed_.*"} > 0
          and rabbitmq_detailed_queue_messages_ready offset 15m > 0 and resets(rabbitmq_detailed_queue_messages_ready[15m]) == 0)
          and max by (vhost, queue) (rabbitmq_detailed_queue_consumers) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Queue {{ $labels.queue }} has consumers, but its backlog has not shrunk for 15 minutes.
          runbook: docs/alerts.md#rabbitmqqueuestalled
