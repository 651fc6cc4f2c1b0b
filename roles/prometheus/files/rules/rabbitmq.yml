groups:
  - name: rabbitmq
    rules:
      - alert: RabbitMQHasNoMajority
        expr: sum by (job) (up{job="rabbitmq"}) * 2 <= count by (job) (up{job="rabbitmq"})
        labels: {severity: critical}
        annotations:
          summary: RabbitMQ has lost quorum. At least half of the nodes are down, so queues accept no messages.
          runbook: docs/alerts.md#rabbitmqhasnomajority
      # The memory's goes and comes.
      - alert: RabbitMQStopsPublishers
        expr: '{__name__=~"rabbitmq_alarms_(memory_used|free_disk_space)_watermark"} == 1'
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
          max by (vhost, queue) (rabbitmq_detailed_queue_messages_ready{queue!~".*dead-letters.*"}) > 0
          unless max by (vhost, queue) (rabbitmq_detailed_queue_consumers) > 0
          unless max by (vhost, queue) (max_over_time(rabbitmq_detailed_queue_consumers{vhost=~"app-.+"}[1d])) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Queue {{ $labels.queue }} has messages but no consumers.
          runbook: docs/alerts.md#nobodyworks
