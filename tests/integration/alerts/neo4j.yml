# `promtool test rules`, by tests/integration/test_alert_rules.py.
rule_files:
  - ../../../roles/prometheus/files/rules/neo4j.yml
evaluation_interval: 1m
tests:
  - name: a backup stops the primary for 10 minutes
    interval: 1m
    input_series:
      - {series: 'sutazai_neo4j_holds_lock{host="graph-1"}', values: 1x60}
      - {series: 'sutazai_neo4j_holds_lock{host="graph-2"}', values: 0x60}
      - {series: 'sutazai_neo4j_primary{host="graph-1"}', values: 1x20 0x9 1x30}
      - {series: 'sutazai_neo4j_primary{host="graph-2"}', values: 0x60}
      - {series: 'sutazai_neo4j_standby_ready{host="graph-1"}', values: 1x29 0x2 1x27}
      - {series: 'sutazai_neo4j_check_passed{host="graph-2"}', values: 1x60}
      - {series: 'sutazai_neo4j_replay_bytes{host="graph-1"}', values: 1000000x60}
      - {series: 'sutazai_neo4j_diverged_copies{host="graph-2"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 30m, alertname: Neo4jHasNoPrimary}
      - {eval_time: 32m, alertname: Neo4jStandbyNotReady}
      - {eval_time: 30m, alertname: Neo4jStandbyCheckFailed}
      - {eval_time: 30m, alertname: Neo4jReplayIsLarge}
      - {eval_time: 30m, alertname: Neo4jHasDivergedData}
  - name: the primary is lost, and the standby is not promoted
    interval: 1m
    input_series:
      - {series: 'sutazai_neo4j_holds_lock{host="graph-1"}', values: 1x5 stale}
      - {series: 'sutazai_neo4j_holds_lock{host="graph-2"}', values: 0x10}
    alert_rule_test:
      - eval_time: 8m
        alertname: Neo4jHasNoPrimary
        exp_alerts: &no_primary
          - exp_labels: {severity: critical}
            exp_annotations: {summary: No Neo4j host serves as the primary., runbook: "docs/alerts.md#neo4jhasnoprimary"}
  - name: the primary does not start, and the standby is damaged
    interval: 1m
    input_series:
      - {series: 'sutazai_neo4j_holds_lock{host="graph-1"}', values: 1x30}
      - {series: 'sutazai_neo4j_holds_lock{host="graph-2"}', values: 0x30}
      - {series: 'sutazai_neo4j_primary{host="graph-1"}', values: 0x30}
      - {series: 'sutazai_neo4j_standby_ready{host="graph-1"}', values: 0x30}
      - {series: 'sutazai_neo4j_check_passed{host="graph-2"}', values: 0x30}
      - {series: 'sutazai_neo4j_replay_bytes{host="graph-1"}', values: 2000000000x30}
      - {series: 'sutazai_neo4j_diverged_copies{host="graph-2"}', values: 1x30}
    alert_rule_test:
      - {eval_time: 20m, alertname: Neo4jHasNoPrimary, exp_alerts: *no_primary}
      - eval_time: 20m
        alertname: Neo4jStandbyNotReady
        exp_alerts:
          - exp_labels: {severity: warning, host: graph-1}
            exp_annotations:
              summary: The Neo4j primary on graph-1 has no standby that can be promoted.
              runbook: docs/alerts.md#neo4jstandbynotready
      - eval_time: 20m
        alertname: Neo4jStandbyCheckFailed
        exp_alerts:
          - exp_labels: {severity: critical, host: graph-2}
            exp_annotations:
              summary: The Neo4j standby on graph-2 failed its consistency check.
              runbook: docs/alerts.md#neo4jstandbycheckfailed
      - eval_time: 20m
        alertname: Neo4jReplayIsLarge
        exp_alerts:
          - exp_labels: {severity: warning, host: graph-1}
            exp_annotations:
              summary: A failover of Neo4j on graph-1 would replay more than 1 GiB of transaction logs.
              runbook: docs/alerts.md#neo4jreplayislarge
      - eval_time: 20m
        alertname: Neo4jHasDivergedData
        exp_alerts:
          - exp_labels: {severity: warning, host: graph-2}
            exp_annotations:
              summary: The former Neo4j primary on graph-2 has set aside data that may contain lost writes.
              runbook: docs/alerts.md#neo4jhasdivergeddata
