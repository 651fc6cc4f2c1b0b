---
# The tests that CI may skip. Each value is a regular expression: `step` for "stage: step" (optional), `tests` for the test's id, `reason` for its message.

# Servers that CI doesn't have.
- {tests: test_kong_server|test_access_matrix|test_application_requests, reason: there is no kong}
- {tests: test_migration_neo4j, reason: there is no Neo4j}
- {tests: test_redis_copier, reason: REDIS_SERVER_NEWER names no Redis}
- {tests: test_consul_versions, reason: the lab hasn't got Consul}

# What depends on the machine's kernel, and on tools that only check a file's syntax.
- {tests: test_swarm_service, reason: this kernel has IPVS}
- {tests: test_failover_fault, reason: control group for memory|no nft here|nft may not ask the kernel}
- {tests: '\.unit\.roles\.', reason: there is no systemd-analyze}

# Third-party files that are not in the repository.
- {tests: test_application_company, reason: SUTAZAI_COMPANY_CHECKOUT is not set}

# Cases that don't apply.
- {tests: test_released, reason: a shallow clone or a tarball lacks the released commit}
- {step: "^topology: ", tests: test_rabbitmq_modules, reason: has no API for members}
- {tests: test_postgresql_partition, reason: "it takes a superuser|needs a server of our own|needs a directory on the server|isn't ours"}

# The three-host lab has no hosts for these components, and no Redis Cluster. Guard, backups and consul_service have tests for their Molecule scenarios.
- step: "^(e2e|requests|components): "
  tests: '\.test_(chroma|envoy|flower|jaeger|neo4j|otel_collector|redis|redis_copier|victoriametrics|guard|backups|consul_service)::'
  reason: got empty parameter set|no mesh in this inventory
- {step: "^(e2e|requests|components): ", tests: "test_haproxy::test_who_asks_too_often", reason: got empty parameter set}
- {step: "^(e2e|requests|components): ", tests: test_request, reason: no tracing in this inventory}
- {step: "^(e2e|components|topology): ", tests: "test_failover::", reason: has not been run here}

# The 22 hosts have only the four clusters, the request path and the agents, and Redis in cluster mode.
- step: "^topology: (the lab from end to end|tests that stop a service)"
  tests: '\.test_(?!(base|pki|consul|rabbitmq|redis|patroni|pgbouncer|pgbackrest|clients|gateway|agent|celery|fabio|swarm)::)'
  reason: got empty parameter set|in this inventory
