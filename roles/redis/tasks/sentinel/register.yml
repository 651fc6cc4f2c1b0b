---
# redis leads to the master alone: only there the first check passes. redis-sentinel leads to all sentinels.
- name: Register the Redis server and the sentinel in Consul
  ansible.builtin.include_role:
    name: sutazai.platform.consul_service
    tasks_from: several
  vars:
    consul_service_list:
      - name: redis
        port: "{{ redis_port }}"
        meta: "{{ __redis_metrics }}"
        checks:
          - name: Redis is master here
            http: "http://127.0.0.1:{{ redis_role_port }}/master"
            notes: no fault # one member passes, the others don't
            interval: 1s
            timeout: 2s
          - name: Redis answers
            tcp: "127.0.0.1:{{ redis_port }}"
            tcp_use_tls: true
            tls_skip_verify: true
            interval: 5s
            timeout: 2s
      - name: redis-sentinel
        port: "{{ redis_sentinel_port }}"
        checks:
          - name: The sentinel answers
            tcp: "127.0.0.1:{{ redis_sentinel_port }}"
            tcp_use_tls: true
            tls_skip_verify: true
            interval: 5s
            timeout: 2s
