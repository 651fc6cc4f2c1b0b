---
# Of each component its group, the role that says what healthy means, what that role's verify registers, and the unit of a member.
__failover_components:
  postgresql: {group: postgresql, role: patroni, info: __patroni_health, unit: patroni,
               directory: "{{ platform_postgresql_data_directory | default('/var/lib/postgresql/data') | dirname }}"}
  redis: {group: redis, role: redis, info: __redis_health, unit: redis-server, directory: /var/lib/redis}
  rabbitmq: {group: rabbitmq, role: rabbitmq, info: __rabbitmq_health, unit: rabbitmq-server, directory: /var/lib/rabbitmq}
  consul: {group: consul_servers, role: consul, info: __consul_info, unit: consul, directory: /var/lib/consul}
__failover_component: "{{ __failover_components[failover_test.component] }}"
__failover_members: "{{ groups[__failover_component.group] | default([]) }}"
__failover_packages: >-
  {{ ['python3-psycopg', 'python3-redis', 'python3-pika'] if inventory_hostname == failover_client
     and (not __failover_only_platform or __failover_prober == failover_client) else ['nftables'] }}

# The probe's place on the client.
__failover_directory: "/run/sutazai-failover/{{ __failover_run }}"
__failover_settings:
  postgresql:
    host: "{{ failover_postgresql_host }}"
    port: "{{ failover_postgresql_port }}"
    user: "{{ failover_postgresql_user }}"
    password: "{{ failover_postgresql_password }}"
  redis:
    host: "{{ failover_redis_sentinel_host if __failover_with_sentinels else failover_redis_host }}"
    port: "{{ failover_redis_sentinel_port if __failover_with_sentinels else failover_redis_port }}"
    user: "{{ failover_redis_user }}"
    password: "{{ failover_redis_password }}"
  rabbitmq:
    host: "{{ failover_rabbitmq_host }}"
    port: "{{ failover_rabbitmq_port }}"
    user: "{{ failover_rabbitmq_user }}"
    password: "{{ failover_rabbitmq_password }}"
  consul: {host: "{{ failover_consul_url }}", port: 0, user: "", password: ""}

# What the cluster's last verify said. Redis' leader is the master of the probe's slots, RabbitMQ's that of its queue; Consul says the first part of a
# host's name.
__failover_info: "{{ hostvars[__failover_members[0]][__failover_component.info] | default({}) }}"
__failover_with_sentinels: "{{ failover_test.component == 'redis' and __failover_info.mode | default('cluster') == 'sentinel' }}"
__failover_leader_now: >-
  {{ __failover_master if failover_test.component == 'redis'
     else __failover_queue_leader | default('') if failover_test.component == 'rabbitmq'
     else __failover_members | select('match', (__failover_info.leader | default('') | regex_escape) ~ '([.]|$)') | first
          | default(__failover_info.leader | default('')) }}
# The shard of the host that is meant, or the first; afterwards whoever has its slots.
__failover_master: >-
  {%- set found = namespace(name='') -%}
  {%- for name, shard in __failover_info.layout | default({}) | dictsort -%}
  {%- if not found.name and (shard.slots == (__failover_slots | default('')) if __failover_slots | default('')
     else not failover_test.host | default('') or failover_test.host in [name] + shard.replicas) -%}
  {%- set found.name = name -%}
  {%- endif -%}
  {%- endfor -%}
  {{ found.name }}

__failover_hold: "{{ (failover_test.hold_seconds | default(failover_hold_seconds)) | float }}"
__failover_max_gap: "{{ (failover_test.max_gap_seconds | default(failover_max_gap_seconds)) | float }}"
__failover_crowd: "{{ 0 if failover_test.component == 'consul' else failover_test.crowd | default(failover_crowd) | int }}"
__failover_patience: "{{ 60 + (__failover_crowd | int) // 10 }}" # seconds until the probe writes
__failover_host_faults: [kill_process, pause_process, use_up_memory, isolate_host, cut_from_majority, fill_disk, stop_unit, cut_link, one_way_loss, delay]
__failover_power_faults: [stop_host, stop_failure_domain, stop_all_hosts, freeze_host]
__failover_off: "{{ 'failover_freeze_command' if failover_test.fault == 'freeze_host' else 'failover_power_off_command' }}"
__failover_on: "{{ 'failover_thaw_command' if failover_test.fault == 'freeze_host' else 'failover_power_on_command' }}"
__failover_platform_hosts: "{{ groups['all'] | reject('eq', failover_client) | reject('in', groups['clients'] | default([])) | list }}"
__failover_stopped: >-
  {%- set domain = hostvars[__failover_victim].platform_failure_domain | default(__failover_victim) -%}
  {%- set found = [] -%}
  {%- for host in __failover_platform_hosts
      if host == __failover_victim or failover_test.fault == 'stop_all_hosts'
      or failover_test.fault == 'stop_failure_domain' and hostvars[host].platform_failure_domain | default(host) == domain -%}
  {%- set _ = found.append({
    'name': host, 'power_off': hostvars[host][__failover_off], 'power_on': hostvars[host][__failover_on]}) -%}
  {%- endfor -%}
  {{ found }}

# Members that nobody has said of how they are switched off and on.
__failover_powerless: >-
  {%- set found = [] -%}
  {%- for host in (__failover_members if failover_test.fault in ['stop_host', 'freeze_host'] else __failover_platform_hosts)
      if not (hostvars[host][__failover_off] | default([]) and hostvars[host][__failover_on] | default([])) -%}
  {%- set _ = found.append(host) -%}
  {%- endfor -%}
  {{ found }}

# Whom the host is cut off from: everybody, or the members that have a vote. The replicas of a Redis Cluster have none.
__failover_others: >-
  {{ groups['all'] if failover_test.fault == 'isolate_host'
     else [failover_test.peer] if failover_test.fault in ['cut_link', 'one_way_loss']
     else __failover_info.masters if failover_test.component == 'redis' and not __failover_with_sentinels else __failover_members }}
__failover_peers: >-
  {{ __failover_others | difference([__failover_victim]) | map('extract', hostvars, 'platform_address') | list }}
__failover_name: "{{ failover_test.component }}-{{ failover_test.fault }}-{{ __failover_run | split('_') | last }}"

# Tests of the whole platform. A client that also serves requests counts as a platform host, and the controller then runs the probe.
__failover_only_platform: >-
  {{ ([failover_test] if failover_test is defined else failover_tests | default([{'component': failover_component | default('')}]))
     | rejectattr('component', 'eq', 'platform') | list | length == 0 }}
__failover_units:
  consul_servers: [consul]
  rabbitmq: [rabbitmq-server]
  redis: [redis-server]
  postgresql: [patroni, pgbouncer]
  load_balancers: [haproxy]
  gateways: ["{{ hostvars[groups['gateways'][0]].gateway_engine | default('kong') | replace('_', '-') }}"]
  fabio: [fabio]
  agents: [consul, celery-worker@inference, celery-worker@partition]
  ollama: [ollama]
__failover_outsiders: >-
  {{ (groups['clients'] | default([]) + [failover_client]) | difference(__failover_units | select('in', groups) | map('extract', groups) | flatten) }}
__failover_prober: "{{ failover_client if failover_client and failover_client in __failover_outsiders else 'localhost' }}"
__failover_edge: "{{ hostvars[groups['load_balancers'][0]] if groups['load_balancers'] | default([]) else {} }}"
__failover_monitor: "{{ hostvars[groups['monitoring'][0]] if groups['monitoring'] | default([]) else {} }}"
__failover_probe_ca_file: >-
  {{ failover_ca_file if __failover_prober != 'localhost'
     else (pki_state_directory if pki_state_directory is defined else platform_state_directory ~ '/pki') | expanduser | realpath ~ '/ca.crt' }}
__failover_address: >-
  {{ __failover_edge.platform_edge_url | default('', true) | urlsplit('netloc')
     or (__failover_edge | sutazai.platform.virtual_address or __failover_edge.platform_edge_address | default('') or __failover_edge.platform_address)
        ~ ':' ~ __failover_edge.haproxy_port | default(443) }}
__failover_has_own_certificate: >-
  {{ __failover_edge.haproxy_tls_cert_file is defined or __failover_address.split(':')[0] in __failover_edge.haproxy_acme_names | default([]) }}
__failover_rates:
  tasks: 1
  streams: 0.2
  rows: "{{ 1 if groups['postgresql'] | default([]) else 0 }}"
  memory: "{{ 0.1 if groups['chroma'] | default([]) or hostvars[groups['agents'][0]].celery_memory_store | default('chroma') != 'chroma' else 0 }}"
  application: "{{ 0.5 if failover_application else 0 }}"
__failover_limits: {grace_seconds: 30, result_percent: 99, row_gap_seconds: 40, address_gap_seconds: 15}
__failover_results: "{{ failover_results_directory | expanduser | realpath }}"
