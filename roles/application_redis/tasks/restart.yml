---
- name: Read the plan
  ansible.builtin.import_tasks: plan.yml

# If main.yml found units with changed files, only those restart. Otherwise all do.
- name: Restart this host's Redis servers and sentinels
  vars:
    __application_redis_due: "{{ __application_redis_stale or __application_redis_server_units + __application_redis_sentinel_units }}"
    __application_redis_selected: "{{ __application_redis_due | map('split', '@') | map('last') | unique | list }}"
    __application_redis_stopping: "{{ __application_redis_due | select('in', __application_redis_server_units) | map('split', '@') | map('last') | list }}"
    __application_redis_wait_seconds: "{{ application_redis_timeout_seconds }}"
  block:
    - name: Check the health before the restart
      ansible.builtin.import_tasks: health.yml

    - name: Restart the sentinels
      sutazai.platform.clustered_service:
        name: "{{ item }}"
        state: restarted
      loop: "{{ __application_redis_due | select('in', __application_redis_sentinel_units) | list }}"

    - name: Wait until the sentinels have reconnected
      ansible.builtin.import_tasks: health.yml

    - name: Give up the master role
      ansible.builtin.import_tasks: step_down.yml

    - name: Restart the Redis servers
      sutazai.platform.clustered_service:
        name: "application-redis@{{ item }}"
        state: restarted
      loop: "{{ __application_redis_stopping }}"

    - name: Wait until the servers are back in sync
      ansible.builtin.import_tasks: health.yml

- name: Record the time of the restart
  sutazai.platform.clustered_service:
    name: application-redis
    state: restarted
  when: __application_redis_stale | length == 0 and __application_redis_names | length > 0
