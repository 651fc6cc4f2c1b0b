---
- name: Register VictoriaLogs in Consul
  ansible.builtin.include_role:
    name: sutazai.platform.consul_service
  vars:
    consul_service_name: "{{ victorialogs_service }}"
    consul_service_port: "{{ victorialogs_port }}"
    consul_service_meta: {metrics_port: "{{ victorialogs_port | string }}"}
    consul_service_checks:
      - name: VictoriaLogs is healthy
        http: "http://127.0.0.1:{{ __victorialogs_local_port }}/health"
        interval: 10s
        timeout: 2s
      - name: The proxy accepts connections
        tcp: "{{ __victorialogs_host }}:{{ victorialogs_port }}"
        tcp_use_tls: true
        tls_skip_verify: true
        interval: 10s
        timeout: 2s
  when: victorialogs_register_service
