---
# Upgrades Consul to consul_version, and packaged services to the version that apt offers, one host at a time, leaders last. A member is upgraded only
# while its cluster is healthy. The run validates all upgrade paths and downloads everything before it stops a service. If it is interrupted, run it again.
#   -e rolling_upgrade_component=redis  consul, rabbitmq, redis, postgresql, load_balancers, swarm (Docker) or all (the default, in this order)
#   --check                             print the pending upgrades and their order
# To upgrade gateways, sidecars or workers, run their own playbooks.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Validate the upgrade and download the new versions
  ansible.builtin.import_playbook: parts/upgrade/plan.yml

- name: Plan the upgrade order of the Consul agents
  ansible.builtin.import_playbook: parts/turn.yml
  vars:
    turn_for: upgrade
    turn_hosts: all
    upgrade_role: consul
    upgrade_turn: >-
      {{ ('client_alone' if consul_restart_alone else 'client') if inventory_hostname not in consul_servers
         else 'leader' if __consul_info.is_leader else 'follower' }}
  when: &consul "'consul' in __upgrade_roles"
- name: Upgrade Consul
  ansible.builtin.import_playbook: parts/restart/consul.yml
  vars: &upgrade {restart_entry: upgrade}
  when: *consul

- name: Plan the upgrade order of the RabbitMQ nodes
  ansible.builtin.import_playbook: parts/turn.yml
  vars: {turn_for: upgrade, turn_hosts: rabbitmq, upgrade_role: rabbitmq, upgrade_turn: needed}
  when: &rabbitmq "'rabbitmq' in __upgrade_roles"
- name: Upgrade RabbitMQ
  ansible.builtin.import_playbook: parts/restart/rabbitmq.yml
  vars: *upgrade
  when: *rabbitmq
- name: Finish the RabbitMQ upgrade
  hosts: rabbitmq
  become: true
  gather_facts: false
  tasks:
    - name: Enable the RabbitMQ feature flags
      ansible.builtin.include_role:
        name: sutazai.platform.rabbitmq
        tasks_from: feature_flags
      when: *rabbitmq

- name: Plan the upgrade order of the Redis nodes
  ansible.builtin.import_playbook: parts/turn.yml
  vars:
    turn_for: upgrade
    turn_hosts: redis
    upgrade_role: redis
    upgrade_turn: "{{ 'master' if inventory_hostname in __redis_health.masters else 'replica' }}"
  when: &redis "'redis' in __upgrade_roles"
- name: Upgrade Redis
  ansible.builtin.import_playbook: parts/restart/redis.yml
  vars: *upgrade
  when: *redis

- name: Plan the upgrade order of the Patroni members
  ansible.builtin.import_playbook: parts/turn.yml
  vars:
    turn_for: upgrade
    turn_hosts: postgresql
    upgrade_role: patroni
    upgrade_turn: "{{ 'leader' if __patroni_health.leader == inventory_hostname else 'replica' }}"
  when: &postgresql "'patroni' in __upgrade_roles"
- name: Plan the upgrade order of the PgBouncer hosts
  ansible.builtin.import_playbook: parts/turn.yml
  vars: {turn_for: upgrade, turn_hosts: postgresql, upgrade_role: pgbouncer, upgrade_turn: needed}
  when: "'pgbouncer' in __upgrade_roles"
- name: Upgrade PostgreSQL
  ansible.builtin.import_playbook: parts/restart/postgresql.yml
  vars: *upgrade
  when: *postgresql

- name: Upgrade the load balancers and Docker
  ansible.builtin.import_playbook: parts/upgrade/turns.yml

- name: Report the upgrade result
  ansible.builtin.import_playbook: parts/upgrade/outcome.yml
