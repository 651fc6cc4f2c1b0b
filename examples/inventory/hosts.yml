---
# The smallest clusters that survive the loss of any one host or rack. Names and addresses are examples (docs/start/planning.md has the naming rules).
# The hosts that serve requests are in request_path.yml. Delete that file if you need only the clusters.
#
# platform_failure_domain groups hosts that can fail together (rack, room, hypervisor). Preflight fails if one domain has the majority
# of the Redis masters, and warns if one domain has the majority of another cluster.
all:
  children:
    consul_servers: # 3 or 5 dedicated hosts
      hosts:
        consul-1: {platform_address: 10.20.0.11, platform_failure_domain: rack-a}
        consul-2: {platform_address: 10.20.0.12, platform_failure_domain: rack-b}
        consul-3: {platform_address: 10.20.0.13, platform_failure_domain: rack-c}
    rabbitmq: # 3 or 5
      hosts:
        rabbitmq-1: {platform_address: 10.20.0.21, platform_failure_domain: rack-a}
        rabbitmq-2: {platform_address: 10.20.0.22, platform_failure_domain: rack-b}
        rabbitmq-3: {platform_address: 10.20.0.23, platform_failure_domain: rack-c}
    redis: # masters x (1 + replicas), at least 3 masters
      hosts:
        redis-1: {platform_address: 10.20.0.31, platform_failure_domain: rack-a}
        redis-2: {platform_address: 10.20.0.32, platform_failure_domain: rack-b}
        redis-3: {platform_address: 10.20.0.33, platform_failure_domain: rack-c}
        redis-4: {platform_address: 10.20.0.34, platform_failure_domain: rack-a}
        redis-5: {platform_address: 10.20.0.35, platform_failure_domain: rack-b}
        redis-6: {platform_address: 10.20.0.36, platform_failure_domain: rack-c}
    postgresql: # at least 3
      hosts:
        postgresql-1: {platform_address: 10.20.0.41, platform_failure_domain: rack-a}
        postgresql-2: {platform_address: 10.20.0.42, platform_failure_domain: rack-b}
        postgresql-3: {platform_address: 10.20.0.43, platform_failure_domain: rack-c}
    backup: # dedicated hosts, each with database backups and the WAL archive; without this group, no WAL is archived
      hosts:
        backup-1: {platform_address: 10.20.0.51, platform_failure_domain: rack-a}
        backup-2: {platform_address: 10.20.0.52, platform_failure_domain: rack-b}
