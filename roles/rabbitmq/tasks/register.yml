---
- name: Register the service in Consul
  ansible.builtin.include_role:
    name: sutazai.platform.consul_service
  vars:
    consul_service_name: rabbitmq
    consul_service_port: "{{ rabbitmq_port }}"
    consul_service_meta: "{{ __rabbitmq_metrics }}"
    consul_service_checks:
      - name: RabbitMQ takes connections
        tcp: "{{ rabbitmq_addresses[0] }}:{{ rabbitmq_port }}"
        # The kernel accepts connections for a frozen node, but cannot complete a handshake. The check has no client certificate.
        tcp_use_tls: "{{ not rabbitmq_require_client_certificate }}"
        tls_skip_verify: true
        interval: 5s
        timeout: 5s
  when: rabbitmq_register_service
