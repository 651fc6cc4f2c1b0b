---
docker_data_directory: /var/lib/docker
docker_log_driver: >-
  {{ 'journald' if groups['logs'] | default([]) and not docker_extra_settings | intersect(['log-driver', 'log-opts']) else 'json-file' }}
docker_log_max_size: 10m
docker_log_max_files: 3
docker_open_files: 65536
docker_address_pools:
  - {base: 172.20.0.0/14, size: 24}
docker_metrics_address: ""
docker_dns_address: >-
  {{ '169.254.53.53' if groups['consul_servers'] | default([]) and hostvars[inventory_hostname].consul_dns_forwarding | default(true) else '' }}
docker_dns_client_networks: >-
  {{ docker_address_pools | map(attribute='base') | list + ['172.17.0.0/16', '172.18.0.0/16']
     + ([platform_applications_subnet | default('172.28.0.0/15')] if applications | default([], true) else []) }}
docker_no_proxy: "{{ ['.consul', platform_domain | default(''), platform_subnet | default('')] | select | list }}"
docker_extra_settings: {}
docker_registries: >-
  {{ [{'host': 'registry.service.consul:5000', 'ca_file': platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt')}]
     if groups['registry'] | default([]) else [] }}
