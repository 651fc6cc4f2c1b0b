---
- name: Read the settings of the Redis servers and sentinels
  sutazai.platform.redis_sentinel_info:
    removed_nodes: "{{ __redis_removed_nodes }}"
    config: "{{ __redis_exported_here.values() | list }}"
  module_defaults:
    sutazai.platform.redis_sentinel_info: "{{ __redis_sentinel_connection }}"
  register: __redis_live
