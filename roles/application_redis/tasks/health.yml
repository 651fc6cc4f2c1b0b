---
- name: Query the Redis servers and sentinels
  ansible.builtin.import_tasks: query.yml

- name: Fail if an application's Redis is unhealthy
  ansible.builtin.assert:
    that: __application_redis_unhealthy | length == 0 and __application_redis_plan.problems | length == 0
    fail_msg: >-
      {% for result in __application_redis_unhealthy %}The Redis of {{ result.item }} is unhealthy: {{ result.problems | join(' ') }}
      {% endfor %}{{ __application_redis_plan.problems | join(' ') }}
    success_msg: "{{ __application_redis_health.results | length }} applications have a healthy Redis"
  vars:
    __application_redis_unhealthy: "{{ __application_redis_health.results | rejectattr('healthy') | list }}"
