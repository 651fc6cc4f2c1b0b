---
# examples/inventory explains these settings.
# The controller itself (localhost), which some plays run on, has no platform_address.
ansible_host: "{{ 'localhost' if inventory_hostname == 'localhost' else platform_address }}"
ansible_user: deploy

platform_name: staging
platform_domain: staging.example.com
platform_datacenter: staging
platform_subnet: 10.30.0.0/24
platform_state_directory: "{{ lookup('env', 'HOME') }}/.local/share/sutazai/staging"
platform_failover_tests_allowed: true

firewall_enabled: true
firewall_operators: []
firewall_data_clients: []

# Shared, small virtual machines.
consul_raft_multiplier: 3
preflight_memory_needs_mb: {patroni: 384, rabbitmq: 384, redis: 192}

# Failover tests: what clients log in with. How a whole host is switched off at once and on again, the inventory has to say, for instance:
# failover_power_off_command: [ipmitool, -H, "{{ bmc_address }}", -U, failover, -f, /etc/failover/ipmi, chassis, power, 'off']
# failover_power_on_command: [ipmitool, -H, "{{ bmc_address }}", -U, failover, -f, /etc/failover/ipmi, chassis, power, 'on']
failover_postgresql_password: "{{ patroni_application_password }}"
failover_redis_password: "{{ redis_application_password }}"
failover_rabbitmq_password: "{{ rabbitmq_application_password }}"
