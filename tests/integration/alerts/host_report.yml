# `promtool test rules`, by tests/integration/test_alert_rules.py.
rule_files: [../../../roles/prometheus/files/rules/hosts.yml]
evaluation_interval: 5m
tests:
  - name: updates and a reboot have 2 days, and a disk warns 14 days ahead
    interval: 5m
    input_series:
      - {series: 'sutazai_security_update_pending_timestamp_seconds{host="a",job="hosts",package="redis"}', values: -169200x60}
      - {series: 'sutazai_security_update_pending_timestamp_seconds{host="a",job="units",package="redis"}', values: -169200x60}
      - {series: 'sutazai_security_update_pending_timestamp_seconds{host="a",job="hosts",package="libc6"}', values: -169200x60}
      - {series: 'sutazai_security_update_pending_timestamp_seconds{host="b",job="hosts",package="curl"}', values: 0x60}
      - {series: 'sutazai_reboot_pending_timestamp_seconds{host="a"}', values: -169200x60}
      - {series: 'sutazai_reboot_pending_timestamp_seconds{host="b"}', values: 0x60}
      - {series: 'sutazai_disk_full_days{host="a",mountpoint="/"}', values: 13x60}
      - {series: 'sutazai_disk_full_days{host="b",mountpoint="/"}', values: 15x60}
      # A backup needs space for two hours.
      - {series: 'sutazai_disk_full_days{host="c",mountpoint="/"}', values: 90x23 9x23 90x12}
    alert_rule_test:
      - {eval_time: 55m, alertname: SecurityUpdatesPending}
      - {eval_time: 55m, alertname: RebootPending}
      - {eval_time: 55m, alertname: DiskFullPredicted}
      - eval_time: 90m
        alertname: SecurityUpdatesPending
        exp_alerts:
          - exp_labels: {severity: warning, host: a}
            exp_annotations:
              summary: Security updates for 2 packages have been pending on a for over 2 days.
              runbook: docs/alerts.md#securityupdatespending
      - eval_time: 90m
        alertname: RebootPending
        exp_alerts:
          - exp_labels: {severity: warning, host: a}
            exp_annotations: {summary: An update on a has been waiting for a reboot for over 2 days., runbook: docs/alerts.md#rebootpending}
      - eval_time: 230m
        alertname: DiskFullPredicted
        exp_alerts:
          - exp_labels: {severity: warning, host: a, mountpoint: /}
            exp_annotations:
              summary: At its recent growth, the file system / on a will be full within 14 days.
              runbook: docs/alerts.md#diskfullpredicted
  - name: a host that was down has a day to update its index
    interval: 5m
    input_series:
      - {series: 'sutazai_security_index_timestamp_seconds{host="a"}', values: -1300000x300}
      - {series: 'sutazai_security_index_timestamp_seconds{host="b"}', values: -1300000x200 0x100}
    alert_rule_test:
      - {eval_time: 23h, alertname: SecurityIndexStale}
      - eval_time: 25h
        alertname: SecurityIndexStale
        exp_alerts:
          - exp_labels: {severity: warning, host: a}
            exp_annotations:
              summary: The index of Debian's security updates on a is missing or over 14 days old.
              runbook: docs/alerts.md#securityindexstale
