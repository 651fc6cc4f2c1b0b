---
# Shared settings of the lab. `generated.yml` and `secrets.yml` beside this file are written by `make lab` (never in git).
# (The controller itself, localhost, is in `all` too and has no index.)
ansible_host: "{{ lab_subnet_prefix ~ '.' ~ lab_address_index if lab_address_index is defined else 'localhost' }}"
ansible_user: root
ansible_ssh_private_key_file: "{{ lab_directory }}/ssh/id_ed25519"
# The key exchange is that of before the post-quantum ones, which take a third of a second of a processor for each connection.
ansible_ssh_common_args: >-
  -o UserKnownHostsFile={{ lab_directory }}/ssh/known_hosts -o StrictHostKeyChecking=yes -o KexAlgorithms=curve25519-sha256

platform_name: lab
platform_domain: lab.sutazai.internal
platform_datacenter: lab
platform_subnet: "{{ lab_subnet }}"
platform_address: "{{ ansible_host }}"
platform_state_directory: "{{ lab_directory }}/state"
platform_failover_tests_allowed: true

firewall_enabled: true
# This machine, and the hosts on which the tests run their clients.
firewall_trusted_sources: ["{{ platform_subnet | regex_replace('[0-9]+/[0-9]+$', '1') }}", clients]

# Raft's timeouts are 1 s times this. Two cores for all hosts: at 1 a busy moment looks like a dead leader.
consul_raft_multiplier: 3

# The hosts share two cores.
rabbitmq_scheduler_busy_wait: false

# With the DNS forwarder that the consul role would install by itself: one package step less on each host.
base_packages: [ca-certificates, curl, dnsmasq-base, procps, python3-apt, python3-cryptography]

# Failover tests: what clients log in with, and how a whole host is switched off and on.
failover_postgresql_password: "{{ patroni_application_password }}"
failover_redis_password: "{{ redis_application_password }}"
failover_rabbitmq_password: "{{ rabbitmq_application_password }}"
failover_power_off_command: [docker, kill, "{{ lab_name }}-{{ inventory_hostname_short }}"]
failover_power_on_command: [docker, start, "{{ lab_name }}-{{ inventory_hostname_short }}"]

# The lab builds Consul 1.14, and PyPI has Envoy from 1.36 on: an untested pair by Consul's table, which works.
envoy_ignore_compatibility: true

# An engine gives no more files than the machine's own engine has given its host.
docker_open_files: 16384

# Agents: all hosts share the machine's two cores and its memory, which every engine takes for its own.
agent_replicas: 4
agent_maximum_replicas: 16
agent_limit_cpus: 1
agent_limit_memory_bytes: 536870912
agent_reservation_cpus: 0.1
agent_reservation_memory_bytes: 134217728
agent_rabbitmq_user: agent
agent_redis_user: agent
kong_traces_password: "{{ otel_collector_password }}"
agent_tracing_password: "{{ otel_collector_password }}"
celery_tracing_password: "{{ otel_collector_password }}"
