---
- name: Read the plan
  ansible.builtin.import_tasks: plan.yml

- name: Fail if a variable of the application_redis role is invalid
  sutazai.platform.check_rules:
    role: application_redis
  any_errors_fatal: true

- name: Check which Redis servers exist
  sutazai.platform.files:
    files: []
    look_for: >-
      {%- set paths = [] -%}
      {%- for name in __application_redis_plan.stopped -%}
      {%- set _ = paths.extend([__application_redis_etc ~ '/' ~ name, __application_redis_lib ~ '/' ~ name]) -%}
      {%- endfor -%}
      {%- for name, instance in __application_redis_plan.present.items() -%}
      {%- set _ = paths.extend([__application_redis_lib ~ '/' ~ name ~ '/server', __application_redis_lib ~ '/' ~ name ~ '/port-' ~ instance.port]) -%}
      {%- endfor -%}
      {{ paths }}
  register: __application_redis_found

- name: Compare each application's Redis data with its memory limit
  sutazai.platform.redis_host_info:
    data_directory: "{{ __application_redis_lib }}/{{ item }}/server"
    new_limit:
      maxmemory: "{{ __application_redis_instance.options.maxmemory }}"
      configuration: "{{ __application_redis_etc }}/{{ item }}/redis.conf"
      credentials_file: "{{ __application_redis_etc }}/{{ item }}/admin.env"
  loop: "{{ __application_redis_names }}"
  register: __application_redis_memory

- name: Validate each application's Redis settings
  ansible.builtin.assert:
    that: __application_redis_problems | length == 0
    fail_msg: "{{ __application_redis_problems | join(' ') }}"
    quiet: true
  any_errors_fatal: true # a replica must not get a limit that its master has rejected
