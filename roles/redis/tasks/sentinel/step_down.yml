---
- name: Fail over to a replica if this is the Redis master
  sutazai.platform.redis_sentinel_failover:
    node: "{{ inventory_hostname }}"
    timeout_seconds: "{{ redis_restart_timeout_seconds }}"
  module_defaults:
    sutazai.platform.redis_sentinel_failover: "{{ __redis_sentinel_connection }}"
  when: redis_members | length > 1 # a single server has no replica, so its clients wait for the restart
