---
# For LAB_MORE_HOSTS: adds the request path to the four clusters.
# The brokers run Debian 12, whose RabbitMQ has both quorum and mirrored queues. So do the gateways, because the three-host lab has them on Debian 13.
all:
  children:
    rabbitmq:
      hosts:
        rabbitmq-1: {lab_release: bookworm}
        rabbitmq-2.lab.sutazai.internal: {lab_release: bookworm}
        rabbitmq-3: {lab_release: bookworm}
    gateways: &gateways
      hosts:
        gateway-1: {lab_address_index: 64, lab_release: bookworm}
        gateway-2: {lab_address_index: 65, lab_release: bookworm}
    load_balancers: *gateways
    agents: &agents
      hosts:
        agent-1: {lab_address_index: 81}
        agent-2: {lab_address_index: 82}
        agent-3: {lab_address_index: 83}
    swarm_managers: *agents
    fabio: *agents
