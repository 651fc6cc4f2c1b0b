---
applications_plan: "{{ query('sutazai.platform.applications') }}"
applications_managers: "{{ groups['swarm_managers'] }}"
applications_nodes: "{{ (applications_managers + groups['agents'] | default([])) | unique }}"
applications_directory: /var/lib/sutazai-applications
applications_state_directory: "{{ platform_state_directory | default('') }}"
applications_registry_members: "{{ groups['registry'] | default([]) }}"
applications_registry_name: registry.service.consul:5000
applications_registry_user: "{{ __applications_registry_host.registry_user | default('reader') }}"
applications_registry_password: "{{ __applications_registry_host.registry_password | default('') }}"
applications_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
applications_build_network: default
applications_image_timeout_seconds: 1800
applications_deploy_seconds: 600
applications_parallel_services: 12
applications_endpoint_mode: auto
applications_wait_seconds: 120
applications_check_consul: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
applications_consul_token: "{{ platform_consul_management_token | default('') }}"
