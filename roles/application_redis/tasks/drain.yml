---
- name: Read the plan
  ansible.builtin.import_tasks: plan.yml

- name: Fail if invalid settings hide a Redis server
  ansible.builtin.assert:
    that: __application_redis_plan.problems | length == 0
    fail_msg: "{{ __application_redis_plan.problems | join(' ') }}"
    quiet: true

- name: Find the running Redis servers
  sutazai.platform.clustered_service:
    name: "application-redis@{{ item }}"
    state: stopped
  loop: "{{ __application_redis_names }}"
  check_mode: true
  register: __application_redis_running

- name: Give up the master role
  ansible.builtin.import_tasks: step_down.yml
  vars:
    __application_redis_stopping: "{{ __application_redis_running.results | select('changed') | map(attribute='item') | list }}"

- name: Stop the Redis servers and sentinels
  sutazai.platform.clustered_service:
    name: "{{ item }}"
    state: stopped
  loop: "{{ __application_redis_server_units + __application_redis_sentinel_units }}"
