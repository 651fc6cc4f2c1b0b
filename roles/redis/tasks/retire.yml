---
- name: Check this host's Redis membership
  sutazai.platform.redis_host_info:
    data_directory: "{{ __redis_data_directory }}"
    sentinel_directory: "{{ __redis_sentinel_directory }}"
  register: __redis_left

- name: Fail if this Redis node is still a member
  ansible.builtin.assert:
    that: not __redis_left.cluster_member and not __redis_left.replication_member and not __redis_left.sentinel_member
    fail_msg: >-
      {{ inventory_hostname }} is still a Redis member (see {{ __redis_data_directory ~ '/nodes.conf' if __redis_left.cluster_member else __redis_running if
      __redis_left.replication_member else __redis_sentinel_running }}). Run sutazai.platform.scale to remove the node. If the node belongs to another cluster,
      remove the host from the group redis_removed instead.
    quiet: true
  when: not ansible_check_mode # it would have left by now

- name: Stop and disable Redis Sentinel
  sutazai.platform.clustered_service:
    name: "{{ item }}"
    state: stopped
    enabled: false
  loop: ["{{ __redis_sentinel_unit }}.service", "{{ __redis_role_unit }}.service", "{{ __redis_role_unit }}.socket"]
  when: __redis_left.sentinel_installed

- name: Stop and disable Redis
  ansible.builtin.systemd_service:
    name: "{{ __redis_unit }}"
    state: stopped
    enabled: false
  when: __redis_left.cluster_node or __redis_left.replication_node

- name: Disable the Redis backup timer
  sutazai.platform.clustered_service:
    name: redis-backup.timer
    enabled: false
    state: stopped
  when: __redis_left.cluster_node or __redis_left.replication_node

- name: Deregister the service from Consul
  ansible.builtin.include_role:
    name: sutazai.platform.consul_service
    tasks_from: absent
  vars:
    consul_service_name: "{{ service }}"
  loop: "{{ ['redis', 'redis-sentinel'] if redis_mode == 'sentinel' else ['redis'] }}"
  loop_control:
    loop_var: service
  when: redis_register_service
