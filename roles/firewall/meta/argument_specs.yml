---
argument_specs:
  main:
    short_description: Manage the host firewall
    description:
      - >-
        Drops every inbound connection that the platform does not need, including connections to published container ports, and limits the
        connections that the agent containers can open. The rules follow from the inventory's groups.
      - Sources and destinations are IP addresses, networks in CIDR notation, and names of inventory hosts or groups. An empty list allows nothing.
    options: &options
      firewall_enabled:
        description: Whether the host has the firewall. V(false) removes it.
        type: bool
        default: false
      firewall_ssh_sources:
        description: Sources that may connect to SSH. The list must include the controller or its bastion.
        type: list
        elements: str
        default: [0.0.0.0/0, "::/0"]
      firewall_ssh_ports:
        description: Ports on which sshd listens.
        type: list
        elements: int
        default: ["{{ ansible_port | default(22, true) }}"]
      firewall_edge_clients:
        description: Sources outside the inventory that may connect to the load balancers, including the ports in C(haproxy_tcp_frontends).
        type: list
        elements: str
        default: [0.0.0.0/0, "::/0"]
      firewall_data_clients:
        description: Sources that may connect to PostgreSQL, Redis, RabbitMQ, Qdrant, Neo4j and the agents' gRPC port.
        type: list
        elements: str
        default: []
      firewall_operators:
        description: Sources that may connect to the web interfaces, such as those of Consul, RabbitMQ and Prometheus.
        type: list
        elements: str
        default: []
      firewall_trusted_sources:
        description: Sources that may connect to every port, including the ports without authentication.
        type: list
        elements: str
        default: []
      firewall_extra_rules:
        description: Additional inbound rules, for ports of the host and for published ports of your own containers.
        type: list
        elements: dict
        default: []
        options:
          ports: &ports
            description: Ports, or ranges such as C(8000-8010).
            type: list
            elements: raw
            required: true
          protocol: &protocol
            description: Transport protocol.
            type: str
            choices: [tcp, udp]
            default: tcp
          sources:
            description: Sources that may connect.
            type: list
            elements: str
            required: true
      firewall_agent_egress:
        description: Additional connections that the agents, and other containers on Docker's default bridge, may open.
        type: list
        elements: dict
        default: []
        options:
          ports: *ports
          protocol: *protocol
          destinations:
            description: Destinations to which the containers may connect.
            type: list
            elements: str
            required: true
      firewall_host_addresses:
        description: IP addresses, other than C(platform_address), from which this host connects to the other hosts. Set it in the inventory.
        type: list
        elements: str
        default: []
      firewall_rollback_seconds:
        description: Time after which a host restores its previous rules, unless the controller has confirmed the new rules. At least 10.
        type: int
        default: 60
  verify:
    short_description: Verify that the loaded and the saved rules match the inventory
    options: *options
