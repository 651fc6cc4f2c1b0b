---
# Variables that all roles share. CONTRIBUTING.md describes every platform_* variable.

# SSH connection settings. If a host has another SSH address, set its ansible_host and ansible_port in hosts.yml (docs/start/planning.md#prepare-the-network).
# Some plays run on the controller (localhost), which has no platform_address.
ansible_host: "{{ 'localhost' if inventory_hostname == 'localhost' else platform_address }}"
ansible_user: deploy
# Without pipelining, a non-root user can become postgres only on hosts that have the package acl.
ansible_pipelining: true
ansible_python_interpreter: /usr/bin/python3
# ansible_ssh_private_key_file: ~/.ssh/production
# ansible_ssh_common_args: -o ProxyJump=admin@bastion.example.com

platform_name: production
platform_domain: production.example.com
platform_datacenter: main
platform_subnet: 10.20.0.0/24
# The virtual IP address that keepalived moves between the load balancers. Without it, clients use the load balancers' own addresses.
platform_vip: 10.20.0.60
# In a cloud, set the name or address of the provider's load balancer instead (docs/lookup/gateway.md#without-a-virtual-address).
# platform_edge_address: api.example.com
# Set platform_address and platform_failure_domain for each host in hosts.yml.

# The directory .state in this inventory has the internal CA, whose key is encrypted. Commit it (docs/operate/secrets.md#what-to-back-up).
platform_state_directory: "{{ lookup('sutazai.platform.state_directory') }}"

# The site playbook ends with a smoke test: one request through the whole platform.
# It also writes gateway_api_key to platform_api_key_file on the controller, if that file's directory exists. Git ignores .state/local.
platform_smoke_test: true
platform_api_key_file: "{{ platform_state_directory }}/local/api-key"

# The host firewall blocks everything except the platform's own traffic, SSH and the edge. See docs/start/planning.md#firewall.
firewall_enabled: true
# Addresses or networks that may open Prometheus, Consul and the other web interfaces, and that may connect to PostgreSQL, Redis and RabbitMQ.
firewall_operators: []
firewall_data_clients: []

# Failover tests inject faults only if this is true.
platform_failover_tests_allowed: false

# For hosts without internet access, set an apt proxy and a mirror that serves the third-party binaries by file name.
# Alternatively, set a bundle that contains both (sutazai.platform.bundle, docs/start/offline.md#build-a-bundle).
# platform_package_proxy: http://10.20.0.5:3142
# platform_artifact_mirror: https://artifacts.example.com/sutazai
# platform_artifact_bundle: /srv/sutazai-bundle.tar

# The platform's internal CA (role pki) issues the TLS certificates. To use your own certificates, set all three variables.
# platform_tls_ca_file: /etc/ssl/company/ca.crt
# platform_tls_cert_file: /etc/ssl/company/host.crt
# platform_tls_key_file: /etc/ssl/company/host.key

# Host requirements that preflight checks. docs/start/install.md#preflight-checks lists all settings.
# preflight_memory_needs_mb: {patroni: 8192, redis: 4096, rabbitmq: 4096}
# preflight_disk_required_mb: 20480
# preflight_clock_skew_limit_seconds: 2
