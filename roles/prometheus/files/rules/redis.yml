groups:
  - name: redis
    rules:
      # Each member says whether it sees all slots served. One that is cut off is alone with its opinion.
      - alert: RedisSlotsAreMissing
        expr: avg by (job) (redis_cluster_state) <= 0.5
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: Some Redis Cluster hash slots have no master, so their keys cannot be read or written.
          runbook: docs/alerts.md#redisslotsaremissing
      - alert: RedisMemoryFull
        expr: redis_memory_used_bytes / (redis_memory_max_bytes > 0) > 0.9
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Redis on {{ $labels.host }} is using {{ $value | humanizePercentage }} of maxmemory.
          runbook: docs/alerts.md#redismemoryfull
      - alert: ResultStorageFull
        expr: sum(increase(sutazai_agent_result_storage_rejections_total[5m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Agents reject a tenant's requests, because its results would fill Redis.
          runbook: docs/alerts.md#resultstoragefull
      - alert: RedisUnreachable
        expr: >-
          (max by (job) (up{job="redis"}) == 0 or max by (job) (redis_up{job="redis"}) == 0)
          unless on (job) (up == 0 and instance:up:or_overloaded == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No Redis server responds to Prometheus.
          runbook: docs/alerts.md#redisunreachable
