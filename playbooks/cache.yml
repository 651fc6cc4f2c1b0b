---
# Deploys Redis on the group redis, and the Redis copier on the group redis_copier if that group has hosts.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
- name: Check the hosts' Debian releases
  ansible.builtin.import_playbook: parts/check_releases.yml
  tags: [always]

- name: Install Redis and form the cluster
  hosts: redis
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  roles:
    - role: sutazai.platform.redis
      tags: &redis [cache, redis]
  post_tasks:
    - name: Find the Redis nodes that need a restart
      ansible.builtin.group_by:
        key: "redis_restart_{{ (__redis_cluster.roles[inventory_hostname] | default('replica')) if __redis_restart_needed else 'not_needed' }}"
      changed_when: false # a group in memory
      vars:
        __redis_restart_needed: >-
          {{ __redis_service.restart_needed or (__redis_sentinel_service | default({})).restart_needed | default(false) }}
      tags: *redis

- name: Restart the reconfigured Redis nodes and verify Redis
  ansible.builtin.import_playbook: parts/restart/redis.yml
  tags: *redis

- name: Install the Redis copier for a migration
  hosts: &copier "{{ 'redis_copier' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  roles:
    - role: sutazai.platform.runtime
      tags: &redis_copier [cache, runtime, redis_copier]
    - role: sutazai.platform.redis_copier
      tags: *redis_copier

- name: Verify the Redis copier
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: redis_copier, verify_hosts: *copier}
  tags: *redis_copier
