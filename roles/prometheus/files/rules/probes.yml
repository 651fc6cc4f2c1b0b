groups:
  - name: probes
    interval: 10s
    rules:
      # The probes and these rules have intervals of their own, so an outage pages within 2 minutes at any prometheus_interval_seconds.
      - alert: ApiUnavailable
        expr: max by (job) (probe_success{job="probe"}) == 0
        for: 45s
        labels: {severity: critical}
        annotations:
          summary: The API is down. Every probe from the monitoring hosts fails.
          runbook: docs/alerts.md#apiunavailable
      - alert: ApiProbeFailed
        expr: probe_success{job="probe"} == 0 and on (job) max by (job) (probe_success{job="probe"}) == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: The probe of {{ $labels.url }} fails from {{ $labels.host }}, while another probe succeeds.
          runbook: docs/alerts.md#apiprobefailed
      - alert: ApiProbeSlow
        expr: min by (job) (avg_over_time(probe_duration_seconds{job="probe"}[5m])) > 1 and on (job) probe_success{job="probe"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A request that needs no model takes {{ $value | humanizeDuration }} on average.
          runbook: docs/alerts.md#apiprobeslow
      # After the expiry, the handshake fails and the probe reports no date.
      - alert: ApiCertificateExpiring
        expr: min by (url) (last_over_time(probe_ssl_earliest_cert_expiry{job="probe"}[1h])) - time() < 21 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The certificate that clients get at {{ $labels.url }} expires within 21 days.
          runbook: docs/alerts.md#apicertificateexpiring
      - alert: ApiCertificateExpiryCritical
        expr: min by (url) (last_over_time(probe_ssl_earliest_cert_expiry{job="probe"}[1h])) - time() < 3 * 86400
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The certificate that clients get at {{ $labels.url }} has expired or expires within 3 days.
          runbook: docs/alerts.md#apicertificateexpirycritical
      - alert: CaCertificateExpiring
        expr: min(sutazai_ca_expiry_timestamp_seconds) - time() < 90 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A certificate in the platform's CA bundle expires within 90 days.
          runbook: docs/alerts.md#cacertificateexpiring
