---
- name: Remove the nodes from the cluster
  sutazai.platform.redis_cluster:
    removed_nodes: "{{ __redis_removed_nodes }}"
    replicas_per_master: "{{ redis_replicas_per_master }}"
    rebalance: "{{ redis_rebalance }}"
    slot_tolerance_percent: "{{ redis_slot_tolerance_percent }}"
    max_key_bytes: "{{ redis_max_key_bytes }}"
    timeout_seconds: "{{ redis_form_timeout_seconds }}"
  module_defaults:
    sutazai.platform.redis_cluster: "{{ __redis_connection }}"
  run_once: true
