---
- name: Stop the timer of the Neo4j consistency check
  sutazai.platform.clustered_service:
    name: neo4j-standby-check.timer
    enabled: false
    state: stopped

- name: Deregister the Neo4j supervisor from Consul
  ansible.builtin.include_role:
    name: sutazai.platform.consul_service
    tasks_from: absent
  vars:
    consul_service_name: "{{ __neo4j_standby_service }}"
    consul_service_management_token: "{{ neo4j_consul_management_token }}"

- name: Remove the units and the token of the Neo4j supervisor
  sutazai.platform.files:
    files:
      - {path: "{{ __neo4j_standby_check }}.timer", state: absent}
      - {path: "{{ __neo4j_standby_check }}.service", state: absent}
      - {path: "{{ __neo4j_standby_token_file }}", state: absent}
      - {path: "{{ __neo4j_standby_settings_file }}", state: absent}
      - {path: "{{ __neo4j_standby }}", state: absent}
