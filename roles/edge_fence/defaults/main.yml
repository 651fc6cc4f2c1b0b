---
edge_fence_hosts: "{{ groups['load_balancers'] | default([]) | union(groups['gateways'] | default([])) }}"
edge_fence_consul_servers: "{{ groups['consul_servers'] | default([]) }}"
edge_fence_consul_management_token: "{{ platform_consul_management_token | default('') }}"
