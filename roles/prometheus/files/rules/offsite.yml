groups:
  - name: offsite
    rules:
      # Until the first upload or drill, the time counts from the installation.
      - alert: OffsiteUploadsStopped
        expr: >-
          time() - (sutazai_offsite_upload_timestamp_seconds or sutazai_offsite_configured_timestamp_seconds)
          > 3 * sutazai_offsite_upload_interval_seconds + 900
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.host }} does not upload the backups of {{ $labels.store }} to the bucket."
          runbook: docs/offsite-backups.md#offsiteuploadsstopped
      - alert: OffsiteBackupIsOld
        expr: >-
          time() - (sutazai_offsite_backup_timestamp_seconds or sutazai_offsite_configured_timestamp_seconds)
          > sutazai_offsite_backup_max_age_seconds
        labels: {severity: warning}
        annotations:
          summary: The bucket has no recent backup of {{ $labels.store }} from {{ $labels.host }}.
          runbook: docs/offsite-backups.md#offsitebackupisold
      - alert: RestoreDrillFailed
        expr: sutazai_offsite_drill_failed == 1
        labels: {severity: critical}
        annotations:
          summary: The restore drill of {{ $labels.store }} on {{ $labels.host }} failed for the backup {{ $labels.backup }}.
          runbook: docs/offsite-backups.md#restoredrillfailed
      - alert: RestoreDrillOverdue
        expr: >-
          time() - (sutazai_offsite_drill_timestamp_seconds or sutazai_offsite_configured_timestamp_seconds)
          > sutazai_offsite_drill_max_age_seconds
        labels: {severity: warning}
        annotations:
          summary: The restore drill of {{ $labels.store }} on {{ $labels.host }} has not run on schedule.
          runbook: docs/offsite-backups.md#restoredrilloverdue
