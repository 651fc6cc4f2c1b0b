---
# Applies the roles that a scenario needs but does not test: a host in the group prepare_<role> gets that role.
- name: Prepare the hosts
  hosts: all
  become: true
  tasks:
    - name: Apply the base settings
      ansible.builtin.include_role:
        name: sutazai.platform.base
      when: "'prepare_base' in group_names"

    - name: Issue the certificates
      ansible.builtin.include_role:
        name: sutazai.platform.pki
      when: "'prepare_pki' in group_names"

    - name: Install Consul
      ansible.builtin.include_role:
        name: sutazai.platform.consul
      when: "'prepare_consul' in group_names"

    - name: Install RabbitMQ
      ansible.builtin.include_role:
        name: sutazai.platform.rabbitmq
      when: "'prepare_rabbitmq' in group_names"

    - name: Install the runtime package
      ansible.builtin.include_role:
        name: sutazai.platform.runtime
      when: "'prepare_runtime' in group_names"

    - name: Install Redis
      ansible.builtin.include_role:
        name: sutazai.platform.redis
      when: "'prepare_redis' in group_names"

    # A transient unit: nothing of it is configured, as on a server that nobody here has set up.
    - name: Start an old Redis server with a key
      ansible.builtin.shell:
        cmd: |
          systemd-run --unit old-redis redis-server --port 7000 --requirepass of-the-old-server
          until REDISCLI_AUTH=of-the-old-server redis-cli -p 7000 SET key value; do sleep 1; done
        creates: /run/systemd/transient/old-redis.service
      when: "'redis_copier' in group_names"
