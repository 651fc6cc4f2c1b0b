---
- name: Query the health of the Redis servers and sentinels
  sutazai.platform.redis_sentinel_info:
    wait_seconds: "{{ __application_redis_wait_seconds }}"
  module_defaults:
    sutazai.platform.redis_sentinel_info: "{{ __application_redis_login }}"
  loop: "{{ __application_redis_selected | reject('in', __application_redis_not_started) | list }}"
  register: __application_redis_health
