---
- name: Check that the Redis Cluster is healthy before the restart
  sutazai.platform.redis_cluster_info: &ask
    removed_nodes: "{{ __redis_removed_nodes }}"
    replicas_per_master: "{{ redis_replicas_per_master }}"
    # A restart moves masters between failure domains; that is no reason to stop half-way.
    check_layout: false
    wait_seconds: "{{ redis_restart_timeout_seconds }}"
  module_defaults: &connection
    sutazai.platform.redis_cluster_info: "{{ __redis_connection }}"
  register: __redis_before
  failed_when: not __redis_before.healthy
  when: not __redis_down | default(false)

- name: Fail over to a replica if this Redis node is a master
  ansible.builtin.include_tasks: cluster/step_down.yml
  when: not __redis_down | default(false)

- name: Upgrade the packages while Redis is stopped
  sutazai.platform.package_upgrade:
    name: "{{ __redis_upgrade.targets }}"
    unit: "{{ __redis_unit }}"
  when: __redis_replace | default(false) and __redis_upgrade.targets | length > 0

- name: Restart Redis
  sutazai.platform.clustered_service:
    name: "{{ __redis_unit }}"
    state: restarted

- name: Wait until the Redis node is back in sync
  sutazai.platform.redis_cluster_info: *ask
  module_defaults: *connection
  register: __redis_after
  failed_when: not __redis_after.healthy
  when: not ansible_check_mode
