---
- name: Query the health of the Redis servers and sentinels
  sutazai.platform.redis_sentinel_info:
    removed_nodes: "{{ __redis_removed_nodes }}"
    password: "{{ __redis_sign_in_password }}"
    wait_seconds: "{{ redis_verify_wait_seconds }}"
  module_defaults:
    sutazai.platform.redis_sentinel_info: "{{ __redis_sentinel_connection }}"
  run_once: true
  register: __redis_health
