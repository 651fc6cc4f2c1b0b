---
# A master that has just died is replaced by the sentinels within redis_node_timeout_milliseconds and a few seconds; until then it is waited.
- name: Check that all other Redis nodes are healthy
  run_once: true
  block:
    - name: Wait until Redis and the sentinels can tolerate the loss of {{ redis_spared_member }}
      sutazai.platform.redis_sentinel_info:
      module_defaults:
        sutazai.platform.redis_sentinel_info: "{{ __redis_sentinel_connection }}"
      register: __redis_spare
      until: __redis_spare_missing | length == 0
      retries: "{{ redis_restart_timeout_seconds | int // 3 }}"
      delay: 3
  rescue:
    - name: Report why the other Redis nodes are unhealthy
      ansible.builtin.fail:
        msg: >-
          Redis is not fully available without {{ redis_spared_member }}: {{ __redis_spare_missing | join(', ') }}. {{ __redis_spare.problems |
          default([]) | join(' ') or __redis_spare.msg | default('') }}
