---
# What every lab changes in a new inventory. `make lab` adds paths, versions and checksums.
ansible_ssh_private_key_file: "{{ lab_directory }}/ssh/id_ed25519"
# The post-quantum key exchange would cost a third of a CPU second for each connection. AES, which CPUs accelerate, copies large files faster.
ansible_ssh_common_args: >-
  -o UserKnownHostsFile={{ lab_directory }}/ssh/known_hosts -o StrictHostKeyChecking=yes -o KexAlgorithms=curve25519-sha256
  -o Ciphers=aes128-gcm@openssh.com
# Mitogen compresses by default, which costs CPU time for each copy of an image or a model.
mitogen_ssh_compression: false

# A container can't open as many files as a server.
docker_open_files: 16384
haproxy_connections_maximum: 5000

# One client sends the whole load of a test.
haproxy_client_requests_per_second: 2000

platform_failover_tests_allowed: true
failover_postgresql_password: "{{ patroni_application_password }}"
failover_redis_password: "{{ redis_application_password }}"
failover_rabbitmq_password: "{{ rabbitmq_application_password }}"
failover_power_off_command: [docker, kill, "{{ lab_name }}-{{ inventory_hostname_short }}"]
failover_power_on_command: [docker, start, "{{ lab_name }}-{{ inventory_hostname_short }}"]
failover_freeze_command: [docker, pause, "{{ lab_name }}-{{ inventory_hostname_short }}"]
failover_thaw_command: [docker, unpause, "{{ lab_name }}-{{ inventory_hostname_short }}"]

# Containers cannot load the kernel's IPsec modules.
application_network_encrypted: false

# The lab builds Consul 1.14, and PyPI has Envoy from 1.36 on.
envoy_ignore_compatibility: true

# All hosts start their daemons at once, on the same CPUs.
celery_wait_seconds: 180
patroni_health_timeout_seconds: 180

# The tests and benchmarks connect from this machine, the gateway of the lab's network, to internal ports.
firewall_trusted_sources: ["{{ lab_subnet_prefix }}.1"]
