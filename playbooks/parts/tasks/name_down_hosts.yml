---
- name: Print the skipped hosts and clusters
  sutazai.platform.display_text:
    lines:
      - "WARNING: This run skips the hosts that are down: {{ groups['platform_down'] | join(', ') }}."
      - "It changes no setting of these clusters, because they lack a member: {{ __clusters | join(', ') }}."
      - When the hosts are back, run sutazai.platform.site. Until then, they serve no API key, route or application that has changed.
  vars:
    __titles:
      rabbitmq: RabbitMQ
      redis: Redis
      postgresql: PostgreSQL
      backup: PostgreSQL
      swarm_managers: Docker Swarm
      agents: Docker Swarm
      application_redis: the applications' Redis
      volumes: GlusterFS
      qdrant: Qdrant
      neo4j: Neo4j
    __clusters: >-
      {{ ['Consul'] + __titles | select('in', groups['platform_down'] | map('extract', hostvars, 'group_names') | flatten)
         | map('extract', __titles) | unique }}
  run_once: true # noqa: run-once[task] the same for all hosts
  when: "'platform_down' in groups"
