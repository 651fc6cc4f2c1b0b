---
- name: Fail over to a replica where this host is the master
  sutazai.platform.redis_sentinel_failover:
    node: "{{ inventory_hostname }}"
    timeout_seconds: "{{ application_redis_timeout_seconds }}"
  module_defaults:
    sutazai.platform.redis_sentinel_failover: "{{ __application_redis_login }}"
  loop: "{{ __application_redis_stopping }}"
  when: application_redis_members | length > 1 # a single server has no replica
