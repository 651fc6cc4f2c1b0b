---
# Restarts the platform's services one host at a time, leaders last, without changing their configuration. A member restarts only while its cluster
# is healthy. The run stops at the first service that does not come back.
#   -e rolling_restart_component=redis    restart one component (its name in meta/components.yml). The default is all
#   -e rolling_restart_before=1795547363  restart only services started before this Unix timestamp. The default is the start of the run.
#                                         To resume an interrupted run, pass the timestamp that it printed
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Validate the options of the rolling restart
  ansible.builtin.import_playbook: parts/restart/begin.yml

- name: Plan the restart order of the Consul agents
  ansible.builtin.import_playbook: parts/turn.yml
  vars:
    turn_hosts: "{{ groups['all'] | difference(groups['consul_servers_removed'] | default([])) }}"
    restart_role: consul
    restart_unit: consul
    restart_turn: >-
      {{ ('client_alone' if consul_restart_alone else 'client') if inventory_hostname not in consul_servers
         else 'leader' if __consul_info.is_leader else 'follower' }}
  when: &consul __rolling_restart_component in ['all', 'consul']
- name: Restart Consul
  ansible.builtin.import_playbook: parts/restart/consul.yml
  when: *consul

- name: Plan the restart order of the RabbitMQ nodes
  ansible.builtin.import_playbook: parts/turn.yml
  vars: {turn_hosts: rabbitmq, restart_role: rabbitmq, restart_unit: rabbitmq-server, restart_turn: needed}
  when: &rabbitmq __rolling_restart_component in ['all', 'rabbitmq']
- name: Restart RabbitMQ
  ansible.builtin.import_playbook: parts/restart/rabbitmq.yml
  when: *rabbitmq

- name: Plan the restart order of the Redis nodes
  ansible.builtin.import_playbook: parts/turn.yml
  vars:
    turn_hosts: redis
    restart_role: redis
    restart_unit: redis-server
    restart_turn: "{{ 'master' if inventory_hostname in __redis_health.masters else 'replica' }}"
  when: &redis __rolling_restart_component in ['all', 'redis']
- name: Restart Redis
  ansible.builtin.import_playbook: parts/restart/redis.yml
  when: *redis

- name: Plan the restart order of the Patroni members
  ansible.builtin.import_playbook: parts/turn.yml
  vars:
    turn_hosts: postgresql
    restart_role: patroni
    restart_unit: patroni
    restart_turn: "{{ 'leader' if __patroni_health.leader == inventory_hostname else 'replica' }}"
    # Patroni is restarted first and PostgreSQL after it: an interruption may have come between.
    restart_since: >-
      {{ __patroni_health.members | selectattr('name', 'equalto', inventory_hostname)
         | map(attribute='postgresql_start_time') | list }}
  when: &postgresql __rolling_restart_component in ['all', 'postgresql']
- name: Plan the restart order of the PgBouncer hosts
  ansible.builtin.import_playbook: parts/turn.yml
  vars: {turn_hosts: postgresql, restart_role: pgbouncer, restart_unit: pgbouncer, restart_turn: needed}
  when: *postgresql
- name: Restart PostgreSQL
  ansible.builtin.import_playbook: parts/restart/postgresql.yml
  vars:
    patroni_restart_always: true # not only where a setting waits for it
  when: *postgresql

- name: Restart the gateways, Fabio, the load balancers and the sidecars
  ansible.builtin.import_playbook: parts/restart/turns_edge.yml

- name: Restart Docker, the workers and the autoscaler
  ansible.builtin.import_playbook: parts/restart/turns_agents.yml

- name: Restart the remaining components
  ansible.builtin.import_playbook: parts/restart/turns_alone.yml
