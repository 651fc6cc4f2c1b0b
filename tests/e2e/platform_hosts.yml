---
# For LAB_MORE_HOSTS: all that the request path has beside the four clusters (docs/understand/architecture.md). About 20 GiB of memory in all.
all:
  vars:
    # The agents also scale with the queues' length, because they use little CPU in the lab.
    autoscaler_rules:
      ai-agent:
        min_replicas: 3
        max_replicas: 50
        metrics:
          - {type: cpu, target: 70, scale_up_threshold: 80, scale_down_threshold: 30}
          - {type: queue_length, target: 100, scale_up_threshold: 200, scale_down_threshold: 50, queues: [inference, ai.tasks.*]}
        cooldown: {scale_up: 60, scale_down: 300}
  children:
    # The second repository of the database's backups; the lab has the first.
    backup:
      hosts:
        backup-2: {lab_address_index: 52}
    load_balancers:
      hosts:
        lb-1: {lab_address_index: 61}
        lb-2: {lab_address_index: 62}
      vars:
        haproxy_drain_seconds: 60
    gateways:
      hosts:
        gateway-1: {lab_address_index: 64}
        gateway-2: {lab_address_index: 65}
    swarm_managers:
      hosts:
        manager-1: {lab_address_index: 71}
        manager-2: {lab_address_index: 72}
        manager-3: {lab_address_index: 73}
    agents:
      hosts:
        agent-1: {lab_address_index: 81}
        agent-2: {lab_address_index: 82}
    fabio:
      hosts:
        agent-1:
        agent-2:
    load_tools:
      hosts:
        client-1:
