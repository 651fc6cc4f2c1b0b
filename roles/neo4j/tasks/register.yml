---
- name: Set up the TLS proxy for Neo4j
  ansible.builtin.include_role:
    name: sutazai.platform.guard
  vars:
    guard_name: neo4j
    guard_rules: []
    guard_port: "{{ neo4j_port }}"
    guard_settings: "{{ __neo4j_front_settings }}"

- name: Register Neo4j in Consul
  ansible.builtin.include_role:
    name: sutazai.platform.consul_service
  vars:
    consul_service_name: "{{ neo4j_service }}"
    consul_service_port: "{{ neo4j_port }}"
    consul_service_token_file: "{{ __neo4j_token_file }}"
    consul_service_checks:
      # The standby always fails this check. The note keeps Prometheus from counting that as a fault.
      - "{{ __neo4j_http_check | combine({'interval': '2s', 'notes': 'no fault'} if __neo4j_paired else {}) }}"
      - name: It can be reached
        tcp: "{{ __neo4j_host }}:{{ neo4j_port }}"
        tcp_use_tls: true
        tls_skip_verify: true
        interval: 10s
        timeout: 2s
  when: neo4j_register_service

# For token rotation. main.yml registers the supervisor before it starts.
- name: Renew the token of the Neo4j supervisor
  ansible.builtin.include_tasks: standby_register.yml
  when: __neo4j_paired and not __neo4j_standby_registered | default(false)
