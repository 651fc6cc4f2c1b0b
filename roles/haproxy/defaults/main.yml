---
haproxy_address: "*"
haproxy_port: 443
haproxy_redirect_port: 80
haproxy_status_port: 8404
haproxy_health_port: "{{ 8405 if platform_edge_address | default('') and not platform_vip | default('') else 0 }}"
haproxy_health_notice_seconds: "{{ 30 if haproxy_health_port | int else 0 }}"
haproxy_status_networks: "{{ [platform_subnet | default(platform_address), '127.0.0.0/8'] }}"
haproxy_members: "{{ groups['load_balancers'] }}"
haproxy_peers_port: 10000
haproxy_gateways: "{{ groups['gateways'] | default([]) }}"
haproxy_gateways_port: 8443
haproxy_gateways_status_port: 8100
haproxy_gateways_status_path: /status/ready
haproxy_tcp_frontends: []
haproxy_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
haproxy_tls_minimum_version: TLSv1.2
haproxy_platform_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
haproxy_platform_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
haproxy_tls_reload_directory: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
haproxy_acme_directory_url: ""
haproxy_acme_email: ""
haproxy_acme_names: []
haproxy_acme_environment: {}
haproxy_consul_management_token: "{{ platform_consul_management_token | default('') }}"
haproxy_reissue_token_before: "{{ platform_consul_reissue_tokens_before | default(0) }}"
haproxy_retire_former_token: "{{ platform_consul_retire_former_tokens | default(false) }}"
haproxy_cors_origins: []
haproxy_proxies: []
haproxy_proxy_protocol_sources: []
haproxy_rate_limits_enabled: true
haproxy_client_requests_per_second: 100
haproxy_key_requests_per_second: 200
haproxy_traced_percent: 100
haproxy_key_header: X-API-Key
haproxy_routes: "{{ lookup('sutazai.platform.host_variable', 'gateway_routes', host=haproxy_gateways | first | default(''), default={}) }}"
haproxy_connections_maximum: 20000
haproxy_request_body_maximum_bytes: 10485760
haproxy_connect_timeout_seconds: 2
haproxy_client_timeout_seconds: 60
haproxy_server_timeout_seconds: "{{ platform_model_deadline_seconds | default(900) | int + 60 }}"
haproxy_drain_seconds: "{{ haproxy_server_timeout_seconds | int + 30 }}"
haproxy_stop_seconds: 30
haproxy_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
haproxy_service: edge
haproxy_state_file: /run/sutazai-haproxy-down
haproxy_wait_seconds: 30
