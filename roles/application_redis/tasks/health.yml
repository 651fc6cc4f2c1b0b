---
- name: Query the health of the Redis servers and sentinels
  sutazai.platform.redis_sentinel_info:
    nodes: "{{ __application_redis_nodes }}"
    sentinel_port: "{{ __application_redis_instance.sentinel_port }}"
    master_name: "{{ item }}"
    username: admin
    password: "{{ __application_redis_instance.admin_password }}"
    ca_file: "{{ application_redis_tls_ca_file }}"
    cert_file: "{{ application_redis_tls_cert_file }}"
    key_file: "{{ application_redis_tls_key_file }}"
    wait_seconds: "{{ __application_redis_wait_seconds }}"
  loop: "{{ __application_redis_selected | reject('in', __application_redis_not_started) | list }}"
  register: __application_redis_health

- name: Fail if an application's Redis is unhealthy
  ansible.builtin.assert:
    that: __application_redis_unhealthy | length == 0 and __application_redis_plan.problems | length == 0
    fail_msg: >-
      {% for result in __application_redis_unhealthy %}The Redis of {{ result.item }} is unhealthy: {{ result.problems | join(' ') }}
      {% endfor %}{{ __application_redis_plan.problems | join(' ') }}
    success_msg: "{{ __application_redis_health.results | length }} applications have a healthy Redis"
  vars:
    __application_redis_unhealthy: "{{ __application_redis_health.results | rejectattr('healthy') | list }}"
