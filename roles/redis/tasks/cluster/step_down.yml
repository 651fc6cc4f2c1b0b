---
- name: Fail over to a replica if this Redis node is a master
  sutazai.platform.redis_cluster_failover:
    node: "{{ inventory_hostname }}"
    timeout_seconds: "{{ redis_restart_timeout_seconds }}"
  module_defaults:
    sutazai.platform.redis_cluster_failover: "{{ __redis_connection }}"
