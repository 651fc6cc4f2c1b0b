---
kong_version: 3.9.5
kong_package_url: "{{ __kong_repository }}/kong_{{ kong_version }}/kong_{{ kong_version }}_amd64.deb"
kong_package_file: "{{ kong_package_url | basename }}"
kong_package_sha256: "{{ __kong_checksums[kong_package_file] | default('') }}"
kong_routes: "{{ gateway_routes }}"
kong_members: "{{ groups['gateways'] }}"
kong_address: "{{ platform_address }}"
kong_port: 8443
kong_status_port: 8100
kong_admin_port: 8001
kong_tls_enabled: true
kong_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
kong_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
kong_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
kong_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
kong_tls_reload_directory: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
kong_trusted_addresses: "{{ groups['load_balancers'] | default([]) | map('extract', hostvars, 'platform_address') | list }}"
kong_keepalive_seconds: 4
kong_drain_seconds: "{{ platform_model_deadline_seconds | default(900) | int }}"
kong_traces_url: ""
kong_traces_user: agents
kong_traces_password: ""
kong_traces_service: gateway
kong_traces_rate: 1.0
kong_log_level: notice
kong_workers: auto
kong_memory_cache_size: 128m
kong_open_files_limit: 65536
kong_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
kong_service: gateway
kong_wait_seconds: 60
