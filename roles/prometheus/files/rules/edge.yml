groups:
  - name: edge
    rules:
      # If all health checks fail, HAProxy sends requests to all gateways anyway. A successful probe shows that they serve.
      - alert: NoGateway
        expr: max by (job) (haproxy_backend_active_servers{proxy="gateways"}) == 0 unless on () probe_success{job="probe"} == 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: The load balancers have no healthy gateway, so all requests fail.
          runbook: docs/alerts.md#nogateway
      # 150 seconds hold two samples at every permitted scrape interval. The floor is on the errors, so low traffic does not hide an outage.
      - alert: RequestsFail
        expr: >-
          (sum by (job) (increase(haproxy_backend_http_responses_total{job="edge",code="5xx"}[150s])) >= 10)
          / sum by (job) (increase(haproxy_backend_http_responses_total{job="edge"}[150s])) > 0.05
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $value | humanizePercentage }} of requests at the load balancers fail with a 5xx error.
          runbook: docs/alerts.md#requestsfail
      - alert: VirtualAddressNotHeld
        expr: max(node_systemd_unit_state{name="keepalived.service",state="active"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: keepalived runs on no load balancer, so no host holds the virtual IP address.
          runbook: docs/alerts.md#virtualaddressnotheld
      # Both timestamps are 0 until the first order has succeeded.
      - alert: AcmeRenewalFailing
        expr: min by (name) (sutazai_acme_renewal_timestamp_seconds) < time()
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The ACME certificate of {{ $labels.name }} is missing or has not been renewed.
          runbook: docs/alerts.md#acmerenewalfailing
      - alert: AcmeCertificateExpiryCritical
        expr: min by (name) (sutazai_acme_expiry_timestamp_seconds > 0 < time() + 3 * 86400 and sutazai_acme_renewal_timestamp_seconds < time())
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: The ACME certificate of {{ $labels.name }} has expired or expires within 3 days.
          runbook: docs/alerts.md#acmecertificateexpirycritical
      # Without a virtual IP address, or while a load balancer is down, no load balancer passes this check.
      - alert: LoadBalancerCannotTakeOver
        expr: >-
          max by (host) (label_replace(haproxy_server_status{proxy="check-successors",state="UP"}, "host", "$1", "server", "(.*)")) == 0
          and on () haproxy_server_status{proxy="check-successors",state="UP"} == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: keepalived on {{ $labels.host }} does not work, or the host has lost its link to another load balancer.
          runbook: docs/alerts.md#loadbalancercannottakeover
