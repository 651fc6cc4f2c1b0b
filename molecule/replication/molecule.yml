---
# Neo4j with a standby, and the copier from an old Redis server to a cluster of three masters.
platforms:
  - name: molecule-replication-1
    groups: [prepare_base, prepare_pki, prepare_consul, prepare_redis, redis, neo4j]
  - name: molecule-replication-2
    groups: [prepare_base, prepare_pki, prepare_consul, prepare_redis, redis, neo4j]
  - name: molecule-replication-3
    groups: [prepare_base, prepare_pki, prepare_consul, prepare_redis, prepare_runtime, redis, redis_copier, consul_servers]
provisioner:
  env:
    MOLECULE_TESTS: neo4j redis_copier
  inventory:
    group_vars:
      neo4j:
        neo4j_heap_mb: 384
        neo4j_cache_mb: 32
      redis:
        redis_replicas_per_master: 0
        redis_register_service: false
      redis_copier:
        redis_copier_source: 127.0.0.1:7000
        redis_copier_source_password: of-the-old-server
        redis_copier_clients: [application]
        redis_copier_password: "{{ redis_admin_password }}"
