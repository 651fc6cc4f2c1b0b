---
argument_specs:
  main:
    short_description: Create or join a Docker Swarm
    description:
      - Creates a Swarm from all managers and workers, or joins new hosts to the existing Swarm. An existing Swarm is never recreated.
      - Join tokens are fetched from a manager only when a host needs to join. They never appear in a log, a command line or a file.
      - Autolock is disabled. A locked manager cannot rejoin after a restart until an operator enters the key, so restarting all managers would take
        the Swarm down. Encrypt the hosts' disks instead.
    options:
      swarm_managers: &swarm_managers
        description: Swarm manager hosts. Use an odd number of hosts.
        type: list
        elements: str
        default: "{{ groups['swarm_managers'] }}"
      swarm_workers: &swarm_workers
        description: Swarm worker hosts, which run containers but do not manage the Swarm.
        type: list
        elements: str
        default: "{{ groups['agents'] | default([]) | difference(groups['swarm_managers']) }}"
      swarm_removed: &swarm_removed
        description: Hosts to remove from the Swarm. The default excludes any host that is still a manager or a worker.
        type: list
        elements: str
        default: >-
          {{ groups['swarm_managers_removed'] | default([]) | union(groups['agents_removed'] | default([]))
             | difference(swarm_managers + swarm_workers) }}
      swarm_address:
        description: IP address that this host advertises to the other nodes.
        type: str
        default: "{{ platform_address }}"
      swarm_address_pools:
        description: Address pools for overlay networks. Used only when the Swarm is created.
        type: list
        elements: str
        default: [172.24.0.0/14]
      swarm_address_pool_prefix:
        description: Prefix length of each overlay network. Used only when the Swarm is created.
        type: int
        default: 24
      swarm_data_port:
        description: UDP port for overlay network traffic (the data path port). Used only when the Swarm is created.
        type: int
        default: 4789
      swarm_manager_availability:
        description: Availability of the manager nodes. With V(drain), managers run no containers, which is recommended for a Swarm with many workers.
        type: str
        choices: [active, pause, drain]
        default: active
      swarm_node_labels:
        description: Additional node labels, as a mapping from host name to a dictionary of labels. Label keys must start with C(sutazai.).
        type: dict
        default: {}
      swarm_heartbeat_seconds:
        description:
          - Interval between heartbeats in the whole Swarm, up to 300 seconds. V(0) keeps the current interval, which is 5 seconds in a new Swarm.
          - After three missed heartbeats, Swarm replaces the node's containers. A longer interval tolerates longer stalls, but delays a real failover.
        type: int
        default: 0
      swarm_health_timeout_seconds: &swarm_health_timeout_seconds
        description: Time to wait for the Swarm to become healthy, in seconds.
        type: int
        default: 60
      swarm_drain_seconds: &swarm_drain_seconds
        description: >-
          Time to wait for the tasks of a drained node to run on other nodes, in seconds. The stop grace period of its containers is added while they stop.
        type: int
        default: 300
      swarm_restart_drain: &swarm_restart_drain
        description:
          - Whether to drain a node before its Docker daemon restarts. If false, the containers stop with the daemon and start again on the same node.
          - Replicas that do not fit on another node stay pending until the daemon is running again.
          - Swarm does not move tasks back. The playbooks rebalance the agents. To rebalance another service, run C(docker service update --force).
        type: bool
        default: "{{ inventory_hostname in groups['agents'] | default([]) and groups['agents'] | length > 1 }}"
      swarm_applications: &swarm_applications
        description: Names of the inventory's applications. The health check warns about any other application that is deployed.
        type: list
        elements: str
        default: "{{ applications | default([], true) | map(attribute='name', default='') | list }}"
  verify:
    short_description: Check that the Swarm is healthy
    options:
      swarm_applications: *swarm_applications
      swarm_managers: *swarm_managers
      swarm_workers: *swarm_workers
      swarm_health_timeout_seconds: *swarm_health_timeout_seconds
  restart:
    short_description: Restart the Docker daemon on this host without losing quorum
    options: &restart
      swarm_managers: *swarm_managers
      swarm_workers: *swarm_workers
      swarm_health_timeout_seconds: *swarm_health_timeout_seconds
      swarm_drain_seconds: *swarm_drain_seconds
      swarm_restart_drain: *swarm_restart_drain
  drain:
    short_description: Drain this node and stop its Docker daemon
    description: >-
      Drains this Swarm node for maintenance. Run on one host at a time. Fails if the Swarm is unhealthy. Starts this node's tasks on other nodes,
      then stops the daemon. The node accepts tasks again after the host has booted.
    options: *restart
  undrain:
    short_description: Return a drained node to service
    description: Returns a drained Swarm node to service. Run after C(drain), when the host is up and the Docker daemon is running.
    options: *restart
  upgrade:
    short_description: Upgrade Docker Engine on this node
    description: >-
      Upgrades Docker Engine on this node. Follows the same steps as the C(restart) entry point, and installs the packages while the daemon is
      stopped. Run the C(upgrade_plan) entry point of the C(docker) role first. Run on one host at a time.
    options: *restart
  remove:
    short_description: Drain and demote the nodes that are being removed
    description:
      - >-
        Prepares nodes for removal from the Swarm. Run on the remaining managers. Drains the nodes and waits until their tasks run elsewhere. Then
        demotes managers to workers one at a time, the leader last.
      - Fails before any change if the Swarm would lose quorum or no node could run containers.
    options:
      swarm_managers: *swarm_managers
      swarm_workers: *swarm_workers
      swarm_removed: *swarm_removed
      swarm_health_timeout_seconds: *swarm_health_timeout_seconds
      swarm_drain_seconds: *swarm_drain_seconds
  leave:
    short_description: Leave the Swarm
    description: Makes this host leave the Swarm. Run on a host that is being removed, after C(remove). The Docker daemon keeps running outside Swarm mode.
    options:
      swarm_health_timeout_seconds: *swarm_health_timeout_seconds
  forget:
    short_description: Delete removed nodes from the Swarm's node list
    description: >-
      Deletes removed nodes from the Swarm's node list. Run on the remaining managers, after C(leave). Also deletes the nodes of hosts that are
      permanently lost.
    options:
      swarm_managers: *swarm_managers
      swarm_workers: *swarm_workers
      swarm_removed: *swarm_removed
      swarm_health_timeout_seconds: *swarm_health_timeout_seconds
  export:
    short_description: Export the current nodes as role variables
    description: Exports the current Swarm nodes as role variables, in the fact C(swarm_export). Run on a manager.
    options:
      swarm_managers: *swarm_managers
      swarm_workers: *swarm_workers
