---
- name: Restart a member that doesn't know the host's certificate or its authorities
  when: __neo4j_clustered
  block:
    - name: See whether it has read them
      sutazai.platform.clustered_service:
        name: neo4j
        restart_paths: ["{{ neo4j_tls_cert_file }}", "{{ neo4j_tls_ca_file }}"]
      register: __neo4j_service

    - name: Restart it
      ansible.builtin.include_tasks: restart.yml
      when: __neo4j_service.restart_needed
