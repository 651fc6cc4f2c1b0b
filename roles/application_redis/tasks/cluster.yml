---
# The first master is chosen once, among empty servers. After that, only the sentinels choose.
- name: Set up each application's master, replicas and sentinels
  sutazai.platform.redis_sentinel:
    sentinel_user: admin
    sentinel_password: "{{ __application_redis_instance.admin_password }}"
    options:
      down-after-milliseconds: "{{ application_redis_down_after_seconds | int * 1000 }}"
      failover-timeout: "{{ application_redis_down_after_seconds | int * 2000 }}"
      parallel-syncs: 1
    timeout_seconds: "{{ application_redis_timeout_seconds }}"
  module_defaults:
    sutazai.platform.redis_sentinel: "{{ __application_redis_login }}"
  loop: "{{ __application_redis_names }}"
  run_once: true
