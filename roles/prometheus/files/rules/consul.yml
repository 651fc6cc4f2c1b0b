groups:
  - name: consul
    rules:
      # A failed scrape of the leader is not a lost leader, so the monitoring hosts also ask their own agents.
      - alert: ConsulHasNoLeader
        expr: >-
          (sum(consul_server_isLeader) != 1 or absent(consul_server_isLeader)) unless max(sutazai_consul_leader_known) == 1
          unless on () (up{job=~"consul|checks"} == 0 and instance:up:or_overloaded == 1)
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: The Consul cluster has no leader.
          runbook: docs/alerts.md#consulhasnoleader
