---
# A master that has just died is replaced by its replica within cluster-node-timeout and a few seconds; until then it is waited.
- name: Check that all other Redis nodes are healthy
  run_once: true
  block:
    - name: Wait until the Redis Cluster can tolerate the loss of {{ redis_spared_member }}
      sutazai.platform.redis_cluster_info:
        replicas_per_master: "{{ redis_replicas_per_master }}"
        check_layout: false
      module_defaults:
        sutazai.platform.redis_cluster_info: "{{ __redis_connection }}"
      register: __redis_spare
      until: >-
        __redis_spare.state | default('') == 'ok' and __redis_spare.slots_covered == 16384 and __redis_spare.views_agree
        and (__redis_spare.unreachable_members + __redis_spare.failed_members) | difference([redis_spared_member]) | length == 0
      retries: "{{ redis_restart_timeout_seconds | int // 3 }}"
      delay: 3
  rescue:
    - name: Report why the other Redis nodes are unhealthy
      ansible.builtin.fail:
        msg: >-
          Redis is not fully available without {{ redis_spared_member }}: {{ __redis_spare.problems | default([]) | join(' ') or __redis_spare.msg |
          default('no response') }}
