---
# Who is master is decided once, here; afterwards the sentinels say it. Hosts that are to leave stay what they are until tasks/scale_in.yml.
- name: Set up or update the Redis master, replicas and sentinels
  sutazai.platform.redis_sentinel:
    removed_nodes: "{{ __redis_removed_nodes }}"
    remove: "{{ __redis_remove | default(false) }}"
    sentinel_user: "{{ redis_sentinel_user }}"
    sentinel_password: "{{ redis_sentinel_password }}"
    options:
      down-after-milliseconds: "{{ redis_node_timeout_milliseconds }}"
      failover-timeout: "{{ redis_sentinel_failover_timeout_milliseconds }}"
      parallel-syncs: 1
    timeout_seconds: "{{ redis_form_timeout_seconds }}"
  module_defaults:
    sutazai.platform.redis_sentinel: "{{ __redis_sentinel_connection }}"
  run_once: true
  register: __redis_cluster
