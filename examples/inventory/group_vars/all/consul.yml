---
# Consul runs on every host: as a server in the group consul_servers, and as a client elsewhere.

# If you change the version, set its checksum too (from the release's SHA256SUMS). Upgrade by at most two minor versions at a time.
# consul_version: 1.22.7
# consul_artifact_sha256: <64 hexadecimal digits>

# 1 detects a failed leader within 1-3 s and needs hosts with dedicated CPUs. Use 3 to 5 on shared hosts.
consul_raft_multiplier: 1

# Snapshots on the servers: the schedule (a systemd calendar expression) and the number to keep.
# consul_snapshot_schedule: hourly
# consul_snapshot_keep: 48

# DNS servers for names outside .consul. If empty, the hosts' existing resolvers are used.
# consul_dns_upstream_servers: [10.20.0.2, 10.20.0.3]
