---
platforms:
  - name: molecule-neo4j-1
    groups: [prepare_base, prepare_pki, prepare_consul, neo4j, converge]
  - name: molecule-neo4j-2
    groups: [prepare_base, prepare_pki, prepare_consul, neo4j, converge]
  - name: molecule-neo4j-3
    groups: [prepare_base, prepare_pki, prepare_consul, consul_servers]
provisioner:
  env:
    MOLECULE_ROLE: neo4j
    MOLECULE_TESTS: neo4j
  inventory:
    group_vars:
      neo4j:
        neo4j_heap_mb: 384
        neo4j_cache_mb: 32
