---
- name: Check that Redis and the sentinels are healthy before the restart
  sutazai.platform.redis_sentinel_info: &ask
    removed_nodes: "{{ __redis_removed_nodes }}"
    wait_seconds: "{{ redis_restart_timeout_seconds }}"
  module_defaults: &connection
    sutazai.platform.redis_sentinel_info: "{{ __redis_sentinel_connection }}"
  register: __redis_before
  failed_when: not __redis_before.healthy
  when: not __redis_down | default(false)

- name: Restart the sentinel
  sutazai.platform.clustered_service:
    name: "{{ __redis_sentinel_unit }}"
    state: restarted
  when: not __redis_replace | default(false) # it is restarted below, with the new packages

- name: Wait until the other sentinels reconnect to this sentinel
  sutazai.platform.redis_sentinel_info: *ask
  module_defaults: *connection
  register: __redis_after
  failed_when: not __redis_after.healthy
  when: not ansible_check_mode and not __redis_replace | default(false)

- name: Fail over to a replica if this is the Redis master
  ansible.builtin.include_tasks: sentinel/step_down.yml
  when: __redis_restart_server and not __redis_down | default(false)

- name: Upgrade the packages while Redis is stopped
  sutazai.platform.package_upgrade:
    name: "{{ __redis_upgrade.targets }}"
    unit: "{{ __redis_unit }}"
    hold_units: ["{{ __redis_sentinel_unit }}"]
  when: __redis_replace | default(false) and __redis_upgrade.targets | length > 0

# Before Redis: should the run be killed in between, Redis is stopped, and the next run sees that this host isn't done.
- name: Restart the sentinel after the package upgrade
  sutazai.platform.clustered_service:
    name: "{{ __redis_sentinel_unit }}"
    state: restarted
  when: __redis_replace | default(false)

- name: Restart Redis
  sutazai.platform.clustered_service:
    name: "{{ __redis_unit }}"
    state: restarted
  when: __redis_restart_server

- name: Wait until the Redis server is back in sync
  sutazai.platform.redis_sentinel_info: *ask
  module_defaults: *connection
  register: __redis_after
  failed_when: not __redis_after.healthy
  when: not ansible_check_mode and __redis_restart_server
