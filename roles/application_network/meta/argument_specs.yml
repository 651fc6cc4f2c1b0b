---
argument_specs:
  main:
    short_description: Create and isolate the applications' networks
    description:
      - >-
        Gives each application an internal overlay network and a bridge on each Swarm host. An nftables table limits the application to its own
        services, its stores, the host's DNS forwarder and its C(egress) list. The table does not depend on C(firewall_enabled).
    options: &options
      application_network_applications:
        description: The applications, with their secrets. The default is the result of the lookup C(sutazai.platform.applications).
        type: list
        elements: dict
      application_network_encrypted:
        description: Whether the overlay networks use IPsec. It cannot be changed while an application is deployed.
        type: bool
        default: true
      application_network_managers:
        description: The Swarm's managers.
        type: list
        elements: str
        default: "{{ groups['swarm_managers'] }}"
      application_network_mtu:
        description: >-
          The MTU of the network between the hosts, for new applications. 0 selects the smallest MTU of the nodes' interfaces, but at most 1500.
        type: int
        default: 0
      application_network_test_seconds:
        description: Timeout of each step of the overlay test, which runs before the first application. 0 skips the test.
        type: int
        default: 60
  preflight:
    short_description: Verify that the inventory fits the deployed applications, without changing anything
    options: *options
  remove:
    short_description: Remove the networks and rules of absent applications, after their services are removed
    options: *options
  verify:
    short_description: Verify that the networks and the rules match the inventory
    options: *options
