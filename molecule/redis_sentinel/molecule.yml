---
# A master and two replicas, each with a sentinel.
platforms:
  - name: molecule-redis-sentinel-1
    groups: [prepare_base, prepare_pki, prepare_consul, consul_servers, redis, sentinels]
  - name: molecule-redis-sentinel-2
    groups: [prepare_base, prepare_pki, prepare_consul, redis, sentinels]
  - name: molecule-redis-sentinel-3
    groups: [prepare_base, prepare_pki, prepare_consul, redis, sentinels]
provisioner:
  env:
    MOLECULE_TESTS: redis_sentinel
  inventory:
    group_vars:
      redis:
        redis_mode: sentinel
