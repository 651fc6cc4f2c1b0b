---
- name: Read the plan
  ansible.builtin.import_tasks: plan.yml

- name: Fail if invalid settings hide a Redis server
  ansible.builtin.assert:
    that: __application_redis_plan.problems | length == 0
    fail_msg: "{{ __application_redis_plan.problems | join(' ') }}"
    quiet: true

- name: List the ports and passwords of the applications' Redis servers
  ansible.builtin.set_fact:
    __application_redis_logins: >-
      {%- set logins = [] -%}
      {%- for name, instance in __application_redis_plan.present.items() -%}
      {%- set _ = logins.append({'name': name, 'port': instance.port, 'sentinel_port': instance.sentinel_port, 'password': instance.admin_password}) -%}
      {%- endfor -%}
      {{ logins }}
  no_log: true
