groups:
  - name: postgresql_replicas
    rules:
      - alert: PostgreSQLHasNoSynchronousReplica
        expr: max by (scope) (patroni_quorum_standby == 1 or patroni_sync_standby) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: PostgreSQL has no synchronous replica.
          runbook: docs/alerts.md#postgresqlhasnosynchronousreplica
