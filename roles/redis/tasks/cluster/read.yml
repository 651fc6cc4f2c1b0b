---
- name: Read the Redis Cluster settings
  sutazai.platform.redis_cluster_info:
    removed_nodes: "{{ __redis_removed_nodes }}"
    replicas_per_master: "{{ redis_replicas_per_master }}"
    config: "{{ __redis_exported_here.values() | list }}"
  module_defaults:
    sutazai.platform.redis_cluster_info: "{{ __redis_connection }}"
  register: __redis_live
