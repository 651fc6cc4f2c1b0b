# `promtool test rules`, by tests/integration/test_alert_rules.py.
rule_files: [../../../roles/prometheus/files/rules/edge.yml]
evaluation_interval: 5m
tests:
  - name: one name never gets a certificate, one is not renewed, and a short-lived one is renewed in time
    interval: 5m
    input_series:
      - {series: 'sutazai_acme_renewal_timestamp_seconds{host="a",name="new"}', values: 0x30}
      - {series: 'sutazai_acme_expiry_timestamp_seconds{host="a",name="new"}', values: 0x30}
      - {series: 'sutazai_acme_renewal_timestamp_seconds{host="a",name="old"}', values: 600x30}
      - {series: 'sutazai_acme_expiry_timestamp_seconds{host="a",name="old"}', values: 86400x30}
      - {series: 'sutazai_acme_renewal_timestamp_seconds{host="a",name="renewed"}', values: 600x4 58200x25}
      - {series: 'sutazai_acme_expiry_timestamp_seconds{host="a",name="renewed"}', values: 29400x4 87000x25}
    alert_rule_test:
      - {eval_time: 55m, alertname: AcmeRenewalFailing}
      - {eval_time: 55m, alertname: AcmeCertificateExpiryCritical}
      - eval_time: 2h
        alertname: AcmeRenewalFailing
        exp_alerts:
          - exp_labels: {severity: warning, name: new}
            exp_annotations: {summary: The ACME certificate of new is missing or has not been renewed., runbook: docs/alerts.md#acmerenewalfailing}
          - exp_labels: {severity: warning, name: old}
            exp_annotations: {summary: The ACME certificate of old is missing or has not been renewed., runbook: docs/alerts.md#acmerenewalfailing}
      - eval_time: 2h
        alertname: AcmeCertificateExpiryCritical
        exp_alerts:
          - exp_labels: {severity: critical, name: old}
            exp_annotations:
              summary: The ACME certificate of old has expired or expires within 3 days.
              runbook: docs/alerts.md#acmecertificateexpirycritical
