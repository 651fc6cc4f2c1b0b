---
argument_specs:
  main:
    short_description: Keep a load balancer or gateway stopped if it has missed a change of API keys or routes
    description:
      - Records that the unit's configuration matches the inventory, so include the role only after that configuration is written.
      - After a boot, the unit starts only when Consul confirms that its host is not outdated. C(sutazai-edge-fence.service) kills an outdated unit.
      - With 3 or more Consul servers, a host that was cut off or frozen for 15 s also kills the unit, which then waits as after a boot.
    options:
      edge_fence_unit:
        description: The systemd service, without its suffix.
        type: str
        required: true
      edge_fence_hosts: &edge_fence_hosts
        description: The load balancers and gateways.
        type: list
        elements: str
        default: "{{ groups['load_balancers'] | default([]) | union(groups['gateways'] | default([])) }}"
      edge_fence_consul_servers: &edge_fence_consul_servers
        description: The Consul servers.
        type: list
        elements: str
        default: "{{ groups['consul_servers'] | default([]) }}"
  mark:
    short_description: Record in Consul which revision the edge hosts that are down will need
    options: &options
      edge_fence_hosts: *edge_fence_hosts
      edge_fence_consul_servers: *edge_fence_consul_servers
      edge_fence_consul_management_token:
        description: Consul's management token. Defaults to C(platform_consul_management_token).
        type: str
        no_log: true
  release:
    short_description: Remove the marks of the updated hosts, and fail if Consul lacks the mark of a skipped host
    options: *options
