# `promtool test rules`, by tests/integration/test_alert_rules.py.
rule_files:
  - ../../../roles/prometheus/files/rules/offsite.yml
evaluation_interval: 60s
tests:
  - name: uploads and drills that succeed raise no alert
    interval: 60s
    input_series:
      - {series: 'sutazai_offsite_configured_timestamp_seconds{host="a",store="redis"}', values: 0x60}
      - {series: 'sutazai_offsite_upload_interval_seconds{host="a",store="redis"}', values: 300x60}
      - {series: 'sutazai_offsite_backup_max_age_seconds{host="a",store="redis"}', values: 2400x60}
      - {series: 'sutazai_offsite_drill_max_age_seconds{host="a",store="redis"}', values: 3000x60}
      - {series: 'sutazai_offsite_upload_timestamp_seconds{host="a",store="redis"}', values: 0+60x60}
      - {series: 'sutazai_offsite_backup_timestamp_seconds{host="a",store="redis"}', values: 0+60x60}
      - {series: 'sutazai_offsite_drill_timestamp_seconds{host="a",store="redis"}', values: 0+60x60}
      - {series: 'sutazai_offsite_drill_failed{host="a",store="redis",backup="redis-20261124T220000Z.rdb"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 60m, alertname: OffsiteUploadsStopped}
      - {eval_time: 60m, alertname: OffsiteBackupIsOld}
      - {eval_time: 60m, alertname: RestoreDrillOverdue}
      - {eval_time: 60m, alertname: RestoreDrillFailed}
  - name: uploads and drills that stop raise alerts, and a failed drill names its backup
    interval: 60s
    input_series:
      - {series: 'sutazai_offsite_configured_timestamp_seconds{host="a",store="redis"}', values: 0x60}
      - {series: 'sutazai_offsite_upload_interval_seconds{host="a",store="redis"}', values: 300x60}
      - {series: 'sutazai_offsite_backup_max_age_seconds{host="a",store="redis"}', values: 2400x60}
      - {series: 'sutazai_offsite_drill_max_age_seconds{host="a",store="redis"}', values: 3000x60}
      - {series: 'sutazai_offsite_upload_timestamp_seconds{host="a",store="redis"}', values: 0 60x59}
      - {series: 'sutazai_offsite_backup_timestamp_seconds{host="a",store="redis"}', values: 0 60x59}
      - {series: 'sutazai_offsite_drill_timestamp_seconds{host="a",store="redis"}', values: 0 60x59}
      - {series: 'sutazai_offsite_drill_failed{host="a",store="redis",backup="redis-20261124T220000Z.rdb"}', values: 0 1x59}
    alert_rule_test:
      - eval_time: 60m
        alertname: OffsiteUploadsStopped
        exp_alerts:
          - exp_labels: {severity: critical, host: a, store: redis}
            exp_annotations:
              summary: a does not upload the backups of redis to the bucket.
              runbook: docs/offsite-backups.md#offsiteuploadsstopped
      - eval_time: 60m
        alertname: OffsiteBackupIsOld
        exp_alerts:
          - exp_labels: {severity: warning, host: a, store: redis}
            exp_annotations:
              summary: The bucket has no recent backup of redis from a.
              runbook: docs/offsite-backups.md#offsitebackupisold
      - eval_time: 60m
        alertname: RestoreDrillOverdue
        exp_alerts:
          - exp_labels: {severity: warning, host: a, store: redis}
            exp_annotations:
              summary: The restore drill of redis on a has not run on schedule.
              runbook: docs/offsite-backups.md#restoredrilloverdue
      - eval_time: 60m
        alertname: RestoreDrillFailed
        exp_alerts:
          - exp_labels: {severity: critical, host: a, store: redis, backup: redis-20261124T220000Z.rdb}
            exp_annotations:
              summary: The restore drill of redis on a failed for the backup redis-20261124T220000Z.rdb.
              runbook: docs/offsite-backups.md#restoredrillfailed
  - name: uploads and drills that never ran raise alerts, but not on a new host
    interval: 60s
    input_series:
      - {series: 'sutazai_offsite_configured_timestamp_seconds{host="a",store="redis"}', values: 0x60}
      - {series: 'sutazai_offsite_upload_interval_seconds{host="a",store="redis"}', values: 300x60}
      - {series: 'sutazai_offsite_backup_max_age_seconds{host="a",store="redis"}', values: 2400x60}
      - {series: 'sutazai_offsite_drill_max_age_seconds{host="a",store="redis"}', values: 3000x60}
    alert_rule_test:
      - {eval_time: 20m, alertname: OffsiteUploadsStopped}
      - {eval_time: 20m, alertname: OffsiteBackupIsOld}
      - {eval_time: 20m, alertname: RestoreDrillOverdue}
      - eval_time: 60m
        alertname: OffsiteUploadsStopped
        exp_alerts:
          - exp_labels: {severity: critical, host: a, store: redis}
            exp_annotations:
              summary: a does not upload the backups of redis to the bucket.
              runbook: docs/offsite-backups.md#offsiteuploadsstopped
      - eval_time: 60m
        alertname: OffsiteBackupIsOld
        exp_alerts:
          - exp_labels: {severity: warning, host: a, store: redis}
            exp_annotations:
              summary: The bucket has no recent backup of redis from a.
              runbook: docs/offsite-backups.md#offsitebackupisold
      - eval_time: 60m
        alertname: RestoreDrillOverdue
        exp_alerts:
          - exp_labels: {severity: warning, host: a, store: redis}
            exp_annotations:
              summary: The restore drill of redis on a has not run on schedule.
              runbook: docs/offsite-backups.md#restoredrilloverdue
