---
__consul_service_directory: /etc/consul.d
__consul_service_group: consul
__consul_service_unit: consul
__consul_service_url: http://127.0.0.1:8500
__consul_service_file: "{{ __consul_service_directory }}/service-{{ consul_service_id }}.json"
__consul_service_token_name: "service/{{ consul_service_id }}/{{ inventory_hostname }}"
__consul_service_on_server: "{{ inventory_hostname in consul_service_servers }}"
__consul_service_api_host: >-
  {{ inventory_hostname | sutazai.platform.consul_server_for(consul_service_servers, groups) if consul_service_servers
     else undef('consul_service_servers must not be empty. Add the Consul servers to the group consul_servers.') }}
