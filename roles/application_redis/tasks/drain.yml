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

- name: Leave the running servers' work to the other hosts
  vars:
    __application_redis_stopping: "{{ __application_redis_running.results | select('changed') | map(attribute='item') | list }}"
    __application_redis_selected: "{{ __application_redis_stopping }}"
    __application_redis_wait_seconds: "{{ application_redis_verify_wait_seconds }}"
  block:
    - name: Query the Redis servers and sentinels
      ansible.builtin.import_tasks: query.yml

    - name: Fail if another host's Redis is unavailable
      ansible.builtin.assert:
        that: __application_redis_missing | length == 0
        fail_msg: >-
          The applications' Redis on {{ inventory_hostname }} was not stopped, because these servers or their sentinels are down or not in sync:
          {{ __application_redis_missing | join(', ') }}. Start them, and run the playbook again.
        quiet: true

    - name: Give up the master role
      ansible.builtin.import_tasks: step_down.yml

- name: Stop the Redis servers and sentinels
  sutazai.platform.clustered_service:
    name: "{{ item }}"
    state: stopped
  loop: "{{ __application_redis_server_units + __application_redis_sentinel_units }}"
