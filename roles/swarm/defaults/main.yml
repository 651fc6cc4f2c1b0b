---
swarm_managers: "{{ groups['swarm_managers'] }}"
swarm_workers: "{{ groups['agents'] | default([]) | difference(groups['swarm_managers']) }}"
swarm_removed: >-
  {{ groups['swarm_managers_removed'] | default([]) | union(groups['agents_removed'] | default([]))
     | difference(swarm_managers + swarm_workers) }}
swarm_address: "{{ platform_address }}"
swarm_address_pools: [172.24.0.0/14]
swarm_address_pool_prefix: 24
swarm_data_port: 4789
swarm_manager_availability: active
swarm_node_labels: {}
swarm_heartbeat_seconds: 0
swarm_health_timeout_seconds: 60
swarm_drain_seconds: 300
swarm_restart_drain: "{{ inventory_hostname in groups['agents'] | default([]) and groups['agents'] | length > 1 }}"
swarm_applications: "{{ applications | default([], true) | map(attribute='name', default='') | list }}"
