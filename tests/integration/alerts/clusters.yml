# `promtool test rules`, by tests/integration/test_alert_rules.py. A pending alert isn't there yet.
rule_files:
  - ../../../roles/prometheus/files/rules/consul.yml
  - ../../../roles/prometheus/files/rules/rabbitmq.yml
  - ../../../roles/prometheus/files/rules/postgresql.yml
  - ../../../roles/prometheus/files/rules/postgresql_replicas.yml
  - ../../../roles/prometheus/files/rules/redis.yml
  - ../../../roles/prometheus/files/rules/redis_replicas.yml
  - ../../../roles/prometheus/files/rules/edge.yml
  - ../../../roles/prometheus/files/rules/tracing.yml
evaluation_interval: 10s
tests:
  - name: healthy clusters are silent
    interval: 10s
    input_series:
      - {series: 'consul_server_isLeader{host="consul-1"}', values: 1x30}
      - {series: 'consul_server_isLeader{host="consul-2"}', values: 0x30}
      - {series: 'up{job="rabbitmq",host="rabbitmq-1"}', values: 1x30}
      - {series: 'up{job="rabbitmq",host="rabbitmq-2"}', values: 1x30}
      # One of three restarts.
      - {series: 'up{job="rabbitmq",host="rabbitmq-3"}', values: 1x5 0x10 1x15}
      - {series: 'rabbitmq_alarms_memory_used_watermark{host="rabbitmq-1"}', values: 0x30}
      # All nodes tell of all queues.
      - {series: 'rabbitmq_detailed_queue_messages_ready{vhost="/",queue="work",host="rabbitmq-1"}', values: 900x30}
      - {series: 'rabbitmq_detailed_queue_consumers{vhost="/",queue="work",host="rabbitmq-2"}', values: 2x30}
      # Nobody is to read them.
      - {series: 'rabbitmq_detailed_queue_messages_ready{vhost="/",queue="dead-letters",host="rabbitmq-1"}', values: 3x30}
      - {series: 'redis_cluster_state{job="redis",host="redis-1"}', values: 1x30}
      # Cut off from the others.
      - {series: 'redis_cluster_state{job="redis",host="redis-2"}', values: 0x30}
      - {series: 'redis_cluster_state{job="redis",host="redis-3"}', values: 1x30}
      - {series: 'redis_instance_info{job="redis",host="redis-1",instance="1",role="master"}', values: 1x30}
      - {series: 'redis_instance_info{job="redis",host="redis-3",instance="3",role="slave"}', values: 1x30}
      # Its replica restarts.
      - {series: 'redis_connected_slaves{job="redis",host="redis-1",instance="1"}', values: 1x5 0x8 1x17}
      - {series: 'redis_connected_slaves{job="redis",host="redis-3",instance="3"}', values: 0x30}
      - {series: 'redis_memory_used_bytes{job="redis",host="redis-1"}', values: 80x30}
      - {series: 'redis_memory_max_bytes{job="redis",host="redis-1"}', values: 100x30}
      # Each load balancer has its own view.
      - {series: 'haproxy_backend_active_servers{job="edge",host="lb-1",proxy="gateways"}', values: 2x5 0x10 2x15}
      - {series: 'haproxy_backend_active_servers{job="edge",host="lb-2",proxy="gateways"}', values: 1x30}
      - {series: 'haproxy_backend_http_responses_total{job="edge",host="lb-1",proxy="gateways",code="2xx"}', values: 0+1000x30}
      - {series: 'haproxy_backend_http_responses_total{job="edge",host="lb-1",proxy="gateways",code="5xx"}', values: 0+10x30}
      # Jaeger restarts.
      - {series: 'otelcol_exporter_queue_size{host="m-1",exporter="j"}', values: 0x5 20x3 0x20}
      - {series: 'otelcol_exporter_queue_capacity{host="m-1",exporter="j"}', values: 100x30}
      - {series: 'patroni_primary{scope="p",name="a"}', values: 1x30}
      - {series: 'patroni_primary{scope="p",name="b"}', values: 0x30}
      - {series: 'patroni_replica{scope="p",name="b"}', values: 1x30}
      - {series: 'patroni_sync_standby{scope="p",name="b"}', values: 1x30}
      - {series: 'patroni_xlog_location{scope="p",name="a"}', values: 100000000+1000x30}
      - {series: 'patroni_xlog_replayed_location{scope="p",name="b"}', values: 100000000+1000x30}
    alert_rule_test:
      - {eval_time: 2m, alertname: ConsulHasNoLeader}
      - {eval_time: 2m, alertname: RabbitMQHasNoMajority}
      - {eval_time: 2m, alertname: RabbitMQStopsPublishers}
      - {eval_time: 4m, alertname: QueueGrows}
      - {eval_time: 4m, alertname: PostgreSQLHasNoLeader}
      - {eval_time: 4m, alertname: PostgreSQLReplicaLags}
      - {eval_time: 4m, alertname: PostgreSQLHasNoSynchronousReplica}
      - {eval_time: 4m, alertname: NobodyWorks}
      - {eval_time: 4m, alertname: RedisSlotsAreMissing}
      - {eval_time: 2m, alertname: RedisMasterHasNoReplica}
      - {eval_time: 4m, alertname: RedisMemoryFull}
      - {eval_time: 2m, alertname: NoGateway}
      - {eval_time: 4m, alertname: RequestsFail}
      - {eval_time: 4m, alertname: TracesPileUp}
  - name: leaders die at 60 s and nobody follows
    interval: 10s
    input_series:
      - {series: 'consul_server_isLeader{host="consul-1"}', values: 1x5 stale}
      - {series: 'consul_server_isLeader{host="consul-2"}', values: 0x30}
      - {series: 'patroni_primary{scope="p",name="a"}', values: 1x5 stale}
      - {series: 'patroni_primary{scope="p",name="b"}', values: 0x30}
      - {series: 'patroni_standby_leader{scope="p",name="b"}', values: 0x30}
      - {series: 'patroni_sync_standby{scope="p",name="b"}', values: 1x5 0x30}
    alert_rule_test:
      - {eval_time: 70s, alertname: ConsulHasNoLeader}
      - eval_time: 80s
        alertname: ConsulHasNoLeader
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "The Consul cluster has no leader.", runbook: docs/alerts.md#consulhasnoleader}
      - {eval_time: 80s, alertname: PostgreSQLHasNoLeader}
      - eval_time: 90s
        alertname: PostgreSQLHasNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, scope: p}
            exp_annotations: {summary: "PostgreSQL has no leader, so writes fail.", runbook: docs/alerts.md#postgresqlhasnoleader}
      - eval_time: 2m
        alertname: PostgreSQLHasNoSynchronousReplica
        exp_alerts:
          - exp_labels: {severity: warning, scope: p}
            exp_annotations:
              summary: "PostgreSQL has no synchronous replica."
              runbook: docs/alerts.md#postgresqlhasnosynchronousreplica
  - name: all of Consul's servers are gone
    interval: 10s
    input_series: []
    alert_rule_test:
      - eval_time: 30s
        alertname: ConsulHasNoLeader
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "The Consul cluster has no leader.", runbook: docs/alerts.md#consulhasnoleader}
  - name: a replica falls behind
    interval: 10s
    input_series:
      - {series: 'patroni_replica{scope="p",name="b"}', values: 1x30}
      - {series: 'patroni_xlog_location{scope="p",name="a"}', values: 100000000x5 500000000x30}
      - {series: 'patroni_xlog_replayed_location{scope="p",name="b"}', values: 100000000x30}
    alert_rule_test:
      - {eval_time: 80s, alertname: PostgreSQLReplicaLags}
      - eval_time: 90s
        alertname: PostgreSQLReplicaLags
        exp_alerts:
          - exp_labels: {severity: warning, scope: p, name: b}
            exp_annotations: {summary: "PostgreSQL replica b has a replication lag of 381.5MiB.", runbook: docs/alerts.md#postgresqlreplicalags}
  - name: two brokers of three die, the third is short of memory, and nobody takes the work
    interval: 10s
    input_series:
      - {series: 'up{job="rabbitmq",host="rabbitmq-1"}', values: 1x30}
      - {series: 'up{job="rabbitmq",host="rabbitmq-2"}', values: 1x5 0x30}
      - {series: 'up{job="rabbitmq",host="rabbitmq-3"}', values: 1x5 0x30}
      - {series: 'rabbitmq_alarms_memory_used_watermark{host="rabbitmq-1"}', values: 0x5 1x1 0x30}
      - {series: 'rabbitmq_detailed_queue_messages_ready{vhost="/",queue="work",host="rabbitmq-1"}', values: 0x5 5000x30}
    alert_rule_test:
      - {eval_time: 80s, alertname: RabbitMQHasNoMajority}
      - eval_time: 90s
        alertname: RabbitMQHasNoMajority
        exp_alerts:
          - exp_labels: {severity: critical, job: rabbitmq}
            exp_annotations:
              summary: "RabbitMQ has lost quorum. At least half of the nodes are down, so queues accept no messages."
              runbook: docs/alerts.md#rabbitmqhasnomajority
      # Over by itself, and still told of.
      - eval_time: 3m
        alertname: RabbitMQStopsPublishers
        exp_alerts:
          - exp_labels: {severity: critical, host: rabbitmq-1}
            exp_annotations:
              summary: "RabbitMQ on rabbitmq-1 has a memory or disk alarm, which blocks publishers on all nodes."
              runbook: docs/alerts.md#rabbitmqstopspublishers
      - eval_time: 2m
        alertname: QueueGrows
        exp_alerts:
          - exp_labels: {severity: warning, vhost: /, queue: work}
            exp_annotations: {summary: "Queue work has a backlog of 5000 messages.", runbook: docs/alerts.md#queuegrows}
  - name: a shard of Redis dies whole, another is alone and full
    interval: 10s
    input_series:
      - {series: 'redis_cluster_state{job="redis",host="redis-1"}', values: 1x5 0x30}
      - {series: 'redis_cluster_state{job="redis",host="redis-2"}', values: 1x5 0x30}
      - {series: 'redis_instance_info{job="redis",host="redis-1",instance="1",role="master"}', values: 1x30}
      - {series: 'redis_connected_slaves{job="redis",host="redis-1",instance="1"}', values: 1x5 0x30}
      - {series: 'redis_memory_used_bytes{job="redis",host="redis-1"}', values: 95x30}
      - {series: 'redis_memory_max_bytes{job="redis",host="redis-1"}', values: 100x30}
    alert_rule_test:
      - {eval_time: 70s, alertname: RedisSlotsAreMissing}
      - eval_time: 90s
        alertname: RedisSlotsAreMissing
        exp_alerts:
          - exp_labels: {severity: critical, job: redis}
            exp_annotations:
              summary: "Some Redis Cluster hash slots have no master, so their keys cannot be read or written."
              runbook: docs/alerts.md#redisslotsaremissing
      - eval_time: 4m
        alertname: RedisMasterHasNoReplica
        exp_alerts:
          - exp_labels: {severity: warning, job: redis, host: redis-1, instance: "1"}
            exp_annotations: {summary: "Redis master redis-1 has no replica.", runbook: docs/alerts.md#redismasterhasnoreplica}
      - eval_time: 4m
        alertname: RedisMemoryFull
        exp_alerts:
          - exp_labels: {severity: warning, job: redis, host: redis-1}
            exp_annotations: {summary: "Redis on redis-1 is using 95% of maxmemory.", runbook: docs/alerts.md#redismemoryfull}
  - name: agents reject a tenant for lack of space
    interval: 1m
    input_series:
      - {series: 'sutazai_agent_result_storage_rejections_total{host="agent-1"}', values: 0x3 5x10}
    alert_rule_test:
      - {eval_time: 3m, alertname: ResultStorageFull}
      - eval_time: 6m
        alertname: ResultStorageFull
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "Agents reject a tenant's requests, because its results would fill Redis.", runbook: docs/alerts.md#resultstoragefull}
      - {eval_time: 12m, alertname: ResultStorageFull}
  - name: the gateways die, then the workers
    interval: 10s
    input_series:
      - {series: 'haproxy_backend_active_servers{job="edge",host="lb-1",proxy="gateways"}', values: 2x5 0x30}
      - {series: 'haproxy_backend_active_servers{job="edge",host="lb-2",proxy="gateways"}', values: 2x5 0x30}
      - {series: 'haproxy_backend_http_responses_total{job="edge",host="lb-1",proxy="gateways",code="2xx"}', values: 0+90x30}
      - {series: 'haproxy_backend_http_responses_total{job="edge",host="lb-1",proxy="gateways",code="5xx"}', values: 0+10x30}
      - {series: 'rabbitmq_detailed_queue_messages_ready{vhost="/",queue="work",host="rabbitmq-1"}', values: 0x5 7x30}
      - {series: 'rabbitmq_detailed_queue_consumers{vhost="/",queue="work",host="rabbitmq-2"}', values: 2x5 0x30}
      - {series: 'rabbitmq_detailed_queue_messages_ready{vhost="app-shop",queue="work",host="rabbitmq-1"}', values: 7x35}
      - {series: 'rabbitmq_detailed_queue_consumers{vhost="app-shop",queue="work",host="rabbitmq-1"}', values: 2x5 0x30}
      # This queue never had a consumer.
      - {series: 'rabbitmq_detailed_queue_messages_ready{vhost="app-shop",queue="rejected",host="rabbitmq-1"}', values: 7x35}
      - {series: 'rabbitmq_detailed_queue_consumers{vhost="app-shop",queue="rejected",host="rabbitmq-1"}', values: 0x35}
    alert_rule_test:
      - eval_time: 80s
        alertname: NoGateway
        exp_alerts:
          - exp_labels: {severity: critical, job: edge}
            exp_annotations: {summary: "The load balancers have no healthy gateway, so all requests fail.", runbook: docs/alerts.md#nogateway}
      - eval_time: 3m
        alertname: RequestsFail
        exp_alerts:
          - exp_labels: {severity: critical, job: edge}
            exp_annotations: {summary: "10% of requests at the load balancers fail with a 5xx error.", runbook: docs/alerts.md#requestsfail}
      - eval_time: 3m
        alertname: NobodyWorks
        exp_alerts:
          - exp_labels: {severity: critical, vhost: /, queue: work}
            exp_annotations: {summary: "Queue work has messages but no consumers.", runbook: docs/alerts.md#nobodyworks}
          - exp_labels: {severity: critical, vhost: app-shop, queue: work}
            exp_annotations: {summary: "Queue work has messages but no consumers.", runbook: docs/alerts.md#nobodyworks}
  - name: a Jaeger is away for long
    interval: 10s
    input_series:
      - {series: 'otelcol_exporter_queue_size{host="m-1",exporter="j"}', values: 0x5 60x30}
      - {series: 'otelcol_exporter_queue_capacity{host="m-1",exporter="j"}', values: 100x30}
    alert_rule_test:
      - eval_time: 3m
        alertname: TracesPileUp
        exp_alerts:
          - exp_labels: {severity: warning, host: m-1, exporter: j}
            exp_annotations:
              summary: "The trace export queue on m-1 is 60% full, because a Jaeger instance is down or slow."
              runbook: docs/alerts.md#tracespileup
  - name: a quorum standby is synchronous until it leaves the quorum at 130 s
    interval: 10s
    input_series:
      - {series: 'patroni_sync_standby{scope="p",name="b"}', values: 0x30}
      - {series: 'patroni_quorum_standby{scope="p",name="b"}', values: 1x12 0x18}
    alert_rule_test:
      - {eval_time: 2m, alertname: PostgreSQLHasNoSynchronousReplica}
      - eval_time: 4m
        alertname: PostgreSQLHasNoSynchronousReplica
        exp_alerts:
          - exp_labels: {severity: warning, scope: p}
            exp_annotations: {summary: "PostgreSQL has no synchronous replica.", runbook: docs/alerts.md#postgresqlhasnosynchronousreplica}
