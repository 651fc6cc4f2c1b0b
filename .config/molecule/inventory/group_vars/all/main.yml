---
# What every scenario has; the same variables that an inventory of a datacentre sets.
platform_name: molecule
platform_domain: molecule.sutazai.internal
platform_datacenter: molecule
platform_address: "{{ molecule_addresses[inventory_hostname] }}"
platform_state_directory: "{{ molecule_directory }}/state"
platform_failover_tests_allowed: true

# An engine gives no more files than the machine's own engine has given its host.
docker_open_files: 16384

# A scenario is a part of a platform, on few hosts.
preflight_required_groups: []
platform_high_availability: false
platform_shared_hosts: true
envoy_ignore_compatibility: true # the lab's Consul is older than any Envoy on PyPI
