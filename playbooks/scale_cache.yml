---
# Scales Redis. New hosts in the group redis join. Hosts in redis_removed leave, even if they are down. Clients keep working while slots move.
# The playbook is idempotent: if it is interrupted, run it again.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
- name: Check the hosts' Debian releases
  ansible.builtin.import_playbook: parts/check_releases.yml
  tags: [always]

- name: Allow the new members in every firewall
  ansible.builtin.import_playbook: firewall.yml
  when: __firewall_updated is not defined

- name: Add the new Redis nodes
  hosts: redis
  become: true
  gather_subset: [min, network, hardware, virtual]
  roles:
    - sutazai.platform.redis

- name: Remove nodes from Redis
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Remove the nodes in redis_removed from the cluster
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: scale_in
      when: groups['redis_removed'] | default([]) | length > 0

# A host that is gone for good can't be reached, which is no failure here: the cluster has forgotten its node.
- name: Stop Redis on the removed hosts
  hosts: "{{ 'redis_removed' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: false
  ignore_unreachable: true
  tasks:
    - name: Test the connection to the host
      ansible.builtin.ping:
      register: __scale_ping
    - name: Stop and disable Redis
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: retire
      when: __scale_ping.ping is defined

# With sentinels some settings depend on the number of hosts: a master that was alone has to require a replica from now on.
- name: Find the Redis servers that need a restart
  hosts: redis
  gather_facts: false
  tasks:
    - name: Group the Redis servers by replication role
      ansible.builtin.group_by:
        key: "redis_restart_{{ __redis_cluster.roles[inventory_hostname] | default('replica') }}"
      changed_when: false # a group in memory
      when: __redis_sentinel_service is defined and __redis_service.restart_needed

- name: Restart the reconfigured Redis nodes and verify Redis
  ansible.builtin.import_playbook: parts/restart/redis.yml
