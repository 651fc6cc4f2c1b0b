---
# The URL and the checksum are those of Dockerfile.deb in the repository Kong/docker-kong.
__kong_repository: https://packages.konghq.com/public/gateway-39/deb/debian/pool/bookworm/main/k/ko
__kong_checksums:
  kong_3.9.5_amd64.deb: 99b8e6da3bf807743d8522e55572669e287d4899818947e9659ec13ddef4edf4
  kong_3.9.3_amd64.deb: 3b6c05db3ee5ed95e497b93c30293e3c870878fcc23820868e28cc2e15ced1bd
__kong_uses_default_package: >-
  {{ kong_package_url.startswith(__kong_repository) and kong_package_file in __kong_checksums
     and hostvars[inventory_hostname].kong_package_url is not defined and hostvars[inventory_hostname].kong_package_file is not defined }}

__kong_user: kong
__kong_configuration: /etc/kong
__kong_prefix: /usr/local/kong
# Kong's check writes into its prefix, as root: the service couldn't use what it leaves there.
__kong_check_prefix: /var/cache/kong-check
__kong_package: /opt/sutazai/kong-package.deb
__kong_substitute: /opt/sutazai/kong-without-libpcre3
__kong_admin_url: "http://127.0.0.1:{{ kong_admin_port }}"
__kong_host: "{{ '[' ~ kong_address ~ ']' if ':' in kong_address else kong_address }}"
__kong_status_url: "http://{{ __kong_host }}:{{ kong_status_port }}"
__kong_url: "{{ 'https' if kong_tls_enabled else 'http' }}://{{ __kong_host }}:{{ kong_port }}/"
__kong_collector_port: "{{ hostvars[groups['tracing'] | first].otel_collector_port | default(4318) }}"
__kong_traces_url: >-
  {{ kong_traces_url or ('https://otel-collector.service.consul:' ~ __kong_collector_port ~ '/v1/traces'
                         if kong_traces_password and groups['tracing'] | default([]) else '') }}
__kong_traces_login: SUTAZAI_TRACES_LOGIN
__kong_secrets_file: "{{ __kong_configuration }}/secrets.env"
__kong_rendered: >-
  {{ kong_routes | sutazai.platform.gateway_kong(gateways=kong_members | length, traces_url=__kong_traces_url, service_name=kong_traces_service,
                                                 traces_login=__kong_traces_login if kong_traces_password else '',
                                                 applications=applications | default([]), fabio=groups['fabio'] | default([]) | map('extract', hostvars)) }}
# Kong compares the text that it is given with that of the file, which ends with a line feed.
__kong_declared: "{{ (__kong_rendered | to_json(sort_keys=true)) ~ '\n' }}"

__kong_restart_paths:
  - "{{ __kong_configuration }}/kong.conf"
  - "{{ __kong_configuration }}/error.json"
  - "{{ __kong_secrets_file }}"
  - /etc/systemd/system/kong.service.d/sutazai.conf
  - "{{ __kong_package }}"
