---
# Of __neo4j_asked: members of a cluster.
- name: Require members that vote
  block:
    - name: Ask them about their databases
      ansible.builtin.uri:
        url: "https://{{ hostvars[item.0].platform_address }}:{{ neo4j_https_port }}/db/{{ item.1 }}/cluster/status"
        ca_path: "{{ neo4j_tls_ca_file }}"
        use_proxy: false
        timeout: 5
      loop: "{{ __neo4j_asked | product(['system', 'neo4j']) }}"
      register: __neo4j_status
      # Its manual has both names.
      until: >-
        __neo4j_status.status == 200 and __neo4j_status.json.participatingInRaftGroup and __neo4j_status.json.leader | default('') is truthy
        and __neo4j_status.json.healthy | default(__neo4j_status.json.isHealthy)
      retries: "{{ neo4j_wait_seconds | int // 10 }}"
      delay: 5
      check_mode: false
  rescue:
    - name: Say who doesn't
      ansible.builtin.fail:
        msg: >-
          Neo4j on {{ __neo4j_status.results | select('failed') | map(attribute='item.0') | unique | join(', ') }} takes no part in the cluster, so no
          other member may stop. SHOW SERVERS and its log (journalctl -u neo4j) say why.
