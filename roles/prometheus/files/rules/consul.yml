groups:
  - name: consul
    rules:
      # A failed scrape of the leader is not a lost leader, so the monitoring hosts also ask their own agents.
      - alert: ConsulHasNoLeader
        expr: >-
          (sum(consul_server_isLeader) != 1 or absent(consul_server_isLeader)) unless max(sutazai_consul_leader_known) == 1
          unless on () instance:up:overloaded{job=~"consul|checks"}
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: The Consul cluster has no leader.
          runbook: docs/alerts.md#consulhasnoleader
