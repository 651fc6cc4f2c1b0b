---
rules:
  - holds: "{{ failover_client in groups['all'] or (__failover_only_platform and not failover_client) }}"
    otherwise: >-
      failover_client is {{ failover_client or 'empty' }}, but must be a host in the inventory.
      Add a host to the group clients, or set failover_client.
  - holds: >-
      {{ failover_client not in groups['all'] or __failover_only_platform
         or hostvars[failover_client].group_names | intersect(__failover_components.values() | map(attribute='group')) | length == 0 }}
    otherwise: >-
      failover_client is {{ failover_client }}, which is a cluster node, so an injected fault could disturb the test client. Choose a host that runs no
      PostgreSQL, Redis, RabbitMQ or Consul server.
