---
# Members that are to leave stay what they are until tasks/scale_in.yml.
- name: Create or update the Redis Cluster
  sutazai.platform.redis_cluster:
    removed_nodes: "{{ __redis_removed_nodes }}"
    remove: false
    replicas_per_master: "{{ redis_replicas_per_master }}"
    rebalance: "{{ redis_rebalance }}"
    slot_tolerance_percent: "{{ redis_slot_tolerance_percent }}"
    max_key_bytes: "{{ redis_max_key_bytes }}"
    timeout_seconds: "{{ redis_form_timeout_seconds }}"
  module_defaults:
    sutazai.platform.redis_cluster: "{{ __redis_connection }}"
  run_once: true
  register: __redis_cluster
