---
- name: Create the Consul ACL policy for the Neo4j lock
  sutazai.platform.consul_cluster:
    url: "{{ __neo4j_standby_settings.consul_url }}"
    token: "{{ neo4j_consul_management_token }}"
    policies:
      - name: "{{ __neo4j_standby_service }}"
        description: The lock of the Neo4j primary
        rules: |
          key "{{ __neo4j_standby_settings.consul_key }}" { policy = "write" }
  throttle: 1 # both hosts would create the policy
  no_log: true

- name: Register the Neo4j supervisor in Consul
  ansible.builtin.include_role:
    name: sutazai.platform.consul_service
  vars:
    consul_service_name: "{{ __neo4j_standby_service }}"
    consul_service_port: "{{ neo4j_standby_port }}"
    consul_service_meta: {metrics_port: "{{ neo4j_standby_port | string }}", metrics_job: neo4j}
    consul_service_policies: ["{{ __neo4j_standby_service }}"]
    consul_service_management_token: "{{ neo4j_consul_management_token }}"
    consul_service_token_file: "{{ __neo4j_standby_token_file }}"
    consul_service_token_owner: "{{ __neo4j_user }}"
