---
# A Redis Cluster of three masters and three replicas, without Consul.
platforms:
  - name: molecule-redis-1
    groups: [prepare_base, prepare_pki, redis]
  - name: molecule-redis-2
    groups: [prepare_base, prepare_pki, redis]
  - name: molecule-redis-3
    groups: [prepare_base, prepare_pki, redis]
  - name: molecule-redis-4
    groups: [prepare_base, prepare_pki, redis]
  - name: molecule-redis-5
    groups: [prepare_base, prepare_pki, redis]
  - name: molecule-redis-6
    groups: [prepare_base, prepare_pki, redis]
provisioner:
  env:
    MOLECULE_TESTS: redis
