---
autoscaler_rules:
  ai-agent:
    min_replicas: 3
    max_replicas: 50
    metrics:
      - {type: cpu, target: 70, scale_up_threshold: 80, scale_down_threshold: 30}
    cooldown: {scale_up: 60, scale_down: 300}
autoscaler_worker_rules: "{{ __autoscaler_usual_workers if autoscaler_rabbitmq_password and autoscaler_rabbitmq_urls else {} }}"
autoscaler_interval_seconds: 15
autoscaler_dry_run: false
autoscaler_rebalance: true
autoscaler_managers: "{{ groups['swarm_managers'] }}"
autoscaler_node: "{{ inventory_hostname_short }}"
autoscaler_docker_socket: /run/docker.sock
autoscaler_docker_group: docker
autoscaler_metrics_address: 127.0.0.1
autoscaler_metrics_port: 9105
autoscaler_address: "{{ platform_address }}"
autoscaler_port: 9107
autoscaler_service: autoscaler
autoscaler_prefix: autoscaler
autoscaler_lock_ttl_seconds: 15
autoscaler_lock_delay_seconds: 15
autoscaler_consul_servers: "{{ groups['consul_servers'] }}"
autoscaler_consul_management_token: "{{ platform_consul_management_token }}"
autoscaler_reissue_token_before: "{{ platform_consul_reissue_tokens_before | default(0) }}"
autoscaler_retire_former_token: "{{ platform_consul_retire_former_tokens | default(false) }}"
autoscaler_rabbitmq_urls: >-
  {{ groups['rabbitmq'] | default([]) | map('extract', hostvars, 'platform_address') | map('regex_replace', '^(.*)$', 'https://\1:15671') | list }}
autoscaler_rabbitmq_user: autoscaler
autoscaler_rabbitmq_password: ""
autoscaler_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
autoscaler_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
autoscaler_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
autoscaler_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
autoscaler_hold_reason: Ansible is at work
autoscaler_hold_seconds: 3600
autoscaler_wait_seconds: 60
