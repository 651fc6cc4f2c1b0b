---
# What a scenario's role stands on, by the groups of its hosts.
- name: Prepare the hosts
  hosts: prepare_*
  become: true
  gather_subset: [min, network, hardware, virtual]
  tasks:
    - name: Bring what every host has
      ansible.builtin.include_role:
        name: sutazai.platform.base
      when: "'prepare_base' in group_names"

    - name: Bring a certificate
      ansible.builtin.include_role:
        name: sutazai.platform.pki
      when: "'prepare_pki' in group_names"

    - name: Bring service discovery
      ansible.builtin.include_role:
        name: sutazai.platform.consul
      when: "'prepare_consul' in group_names"

    - name: Bring the broker
      ansible.builtin.include_role:
        name: sutazai.platform.rabbitmq
      when: "'prepare_rabbitmq' in group_names"

    - name: Bring the runtime package
      ansible.builtin.include_role:
        name: sutazai.platform.runtime
      when: "'prepare_runtime' in group_names"

    - name: Bring PostgreSQL
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
      when: "'prepare_patroni' in group_names"

    - name: Bring a load balancer
      ansible.builtin.include_role:
        name: sutazai.platform.haproxy
      when: "'prepare_haproxy' in group_names"

    - name: Bring a gateway
      ansible.builtin.include_role:
        name: sutazai.platform.envoy_gateway
      when: "'prepare_gateway' in group_names"

    - name: Show the host's metrics
      ansible.builtin.include_role:
        name: sutazai.platform.exporter
      when: "'prepare_exporter' in group_names"

    - name: Bring Prometheus
      ansible.builtin.include_role:
        name: sutazai.platform.prometheus
      when: "'prepare_prometheus' in group_names"

    - name: Bring Jaeger
      ansible.builtin.include_role:
        name: sutazai.platform.jaeger
      when: "'prepare_jaeger' in group_names"

    - name: Install VictoriaLogs
      ansible.builtin.include_role:
        name: sutazai.platform.victorialogs
      when: "'prepare_victorialogs' in group_names"

    - name: Bring a Docker engine
      ansible.builtin.include_role:
        name: sutazai.platform.docker
      when: "'prepare_docker' in group_names"

    - name: Bring a cache
      ansible.builtin.include_role:
        name: sutazai.platform.redis
      when: "'prepare_redis' in group_names"

    - name: Install Ollama and its models
      ansible.builtin.include_role:
        name: sutazai.platform.ollama
      when: "'prepare_ollama' in group_names"

    # A transient unit: nothing of it is configured, as on a server that nobody here has set up.
    - name: Start an old Redis server with a key
      ansible.builtin.shell:
        cmd: |
          systemd-run --unit old-redis redis-server --port 7000 --requirepass of-the-old-server
          until REDISCLI_AUTH=of-the-old-server redis-cli -p 7000 SET key value; do sleep 1; done
        creates: /run/systemd/transient/old-redis.service
      when: "'redis_copier' in group_names"

# A play of its own, as in playbooks/agents.yml: the hosts of the play are those of the Swarm.
- name: Prepare a Swarm
  hosts: prepare_swarm
  become: true
  gather_subset: [min, network, hardware, virtual]
  tasks:
    - name: Bring a Swarm
      ansible.builtin.include_role:
        name: sutazai.platform.swarm
