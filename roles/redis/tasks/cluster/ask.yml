---
- name: Query the cluster health
  sutazai.platform.redis_cluster_info:
    removed_nodes: "{{ __redis_removed_nodes }}"
    password: "{{ __redis_sign_in_password }}"
    replicas_per_master: "{{ redis_replicas_per_master }}"
    wait_seconds: "{{ redis_verify_wait_seconds }}"
  module_defaults:
    sutazai.platform.redis_cluster_info: "{{ __redis_connection }}"
  run_once: true
  register: __redis_health
