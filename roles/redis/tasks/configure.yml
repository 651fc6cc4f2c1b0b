---
- name: Enable memory overcommit for Redis snapshots
  sutazai.platform.files:
    files:
      - path: /etc/sysctl.d/60-redis.conf
        content: vm.overcommit_memory=1
        validate: /sbin/sysctl -p %s # applies the value
  when: ansible_facts['virtualization_role'] | default('') != 'guest' or ansible_facts['virtualization_type'] | default('') not in __redis_containers

- name: Configure Redis Sentinel
  ansible.builtin.include_tasks: sentinel/configure.yml
  when: redis_mode == 'sentinel'

# The users come last: with them the unit may start.
- name: Write the Redis configuration and ACL users
  sutazai.platform.files:
    files: "{{ __redis_files + (__redis_cluster_files if redis_mode == 'cluster' else []) + __redis_replication_files + __redis_user_files }}"
  no_log: true
