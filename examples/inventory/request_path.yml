---
# The request path: load balancers, gateways, Fabio, agents and workers. Without this file, only the clusters in hosts.yml are installed.
# A component is installed only if its group has hosts. Its settings are in group_vars/<group>.yml, and preflight reports missing settings.
all:
  children:
    load_balancers: # two; one of them holds platform_vip
      hosts:
        lb-1: {platform_address: 10.20.0.61, platform_failure_domain: rack-a}
        lb-2: {platform_address: 10.20.0.62, platform_failure_domain: rack-b}
    gateways: # two or more
      hosts:
        gateway-1: {platform_address: 10.20.0.64, platform_failure_domain: rack-a}
        gateway-2: {platform_address: 10.20.0.65, platform_failure_domain: rack-b}
    swarm_managers: # 3 or 5
      hosts:
        manager-1: {platform_address: 10.20.0.71, platform_failure_domain: rack-a}
        manager-2: {platform_address: 10.20.0.72, platform_failure_domain: rack-b}
        manager-3: {platform_address: 10.20.0.73, platform_failure_domain: rack-c}
    agents: # the AI agent containers and the workers
      hosts:
        agent-1: {platform_address: 10.20.0.81, platform_failure_domain: rack-a}
        agent-2: {platform_address: 10.20.0.82, platform_failure_domain: rack-b}
        agent-3: {platform_address: 10.20.0.83, platform_failure_domain: rack-c}
    ollama: # two or more model servers (docs/run/models.md)
      hosts:
        model-1: {platform_address: 10.20.0.86, platform_failure_domain: rack-a}
        model-2: {platform_address: 10.20.0.87, platform_failure_domain: rack-b}
    # llama_server: optional, two or more model servers that run llama.cpp instead of Ollama (docs/run/models.md#use-llama-server)
    # volumes: optional, three hosts that each keep a copy of the applications' replicated volumes (docs/run/volumes.md)
    # chroma: optional, vector database for other applications, or for the agents' memory instead of PostgreSQL (docs/run/workers.md#agent-memory)
    # qdrant: optional vector database for other applications, on one host or at least three (docs/lookup/optional-components.md#qdrant)
    # neo4j: optional graph database for other applications, on one host, or on two with a standby (docs/lookup/optional-components.md#neo4j)
    fabio: # two or more; may be hosts of other groups
      hosts:
        agent-1:
        agent-2:
    registry: # two or more in different failure domains; may be hosts of other groups
      hosts:
        agent-1:
        agent-2:
    # application_redis: optional, three hosts for the Redis servers of your own services (docs/run/deploy.md)
    # mesh: optional, services that communicate through Envoy sidecars (docs/lookup/optional-components.md#service-mesh)
    # redis_copier: optional, one host that migrates an existing Redis server into the cluster (docs/migrate/stores.md#redis)
