groups:
  - name: neo4j
    rules:
      # Only a primary and its standby have these metrics. A backup stops Neo4j but keeps the lock, so it has more time.
      - alert: Neo4jHasNoPrimary
        expr: >-
          (max(sutazai_neo4j_holds_lock) == 0 or max(max_over_time(sutazai_neo4j_primary[15m])) == 0 and max(sutazai_neo4j_primary offset 15m) >= 0)
          unless on () (up{job="neo4j"} == 0 and instance:up:or_overloaded == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No Neo4j host serves as the primary.
          runbook: docs/alerts.md#neo4jhasnoprimary
      - alert: Neo4jStandbyNotReady
        expr: sutazai_neo4j_standby_ready == 0 and sutazai_neo4j_holds_lock == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The Neo4j primary on {{ $labels.host }} has no standby that can be promoted.
          runbook: docs/alerts.md#neo4jstandbynotready
      - alert: Neo4jStandbyCheckFailed
        expr: sutazai_neo4j_check_passed == 0 and sutazai_neo4j_holds_lock == 0
        labels: {severity: critical}
        annotations:
          summary: The Neo4j standby on {{ $labels.host }} failed its consistency check.
          runbook: docs/alerts.md#neo4jstandbycheckfailed
      - alert: Neo4jReplayIsLarge
        expr: sutazai_neo4j_replay_bytes > 2 ^ 30 and sutazai_neo4j_holds_lock == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A failover of Neo4j on {{ $labels.host }} would replay more than 1 GiB of transaction logs.
          runbook: docs/alerts.md#neo4jreplayislarge
      - alert: Neo4jHasDivergedData
        expr: sutazai_neo4j_diverged_copies > 0
        labels: {severity: warning}
        annotations:
          summary: The former Neo4j primary on {{ $labels.host }} has set aside data that may contain lost writes.
          runbook: docs/alerts.md#neo4jhasdivergeddata
