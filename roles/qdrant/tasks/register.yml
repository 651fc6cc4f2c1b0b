---
- name: Register Qdrant in Consul
  ansible.builtin.include_role:
    name: sutazai.platform.consul_service
  vars:
    consul_service_name: "{{ qdrant_service }}"
    consul_service_port: "{{ qdrant_port }}"
    consul_service_checks:
      - name: Qdrant is ready
        http: "{{ __qdrant_url }}/readyz"
        tls_server_name: localhost
        interval: 10s
        timeout: 5s
  when: qdrant_register_service
