---
- name: Check that the other Neo4j members are healthy
  ansible.builtin.include_tasks: cluster.yml
  vars: {__neo4j_asked: "{{ __neo4j_others }}"}
  when: __neo4j_clustered

- name: Read the state of this Neo4j host
  ansible.builtin.include_tasks: standby_status.yml
  when: __neo4j_paired

- name: Fail if the Neo4j standby cannot take over
  ansible.builtin.assert:
    that: __neo4j_standby_status.standby_ready
    quiet: true
    fail_msg: >-
      The Neo4j primary on {{ inventory_hostname }} was not stopped, because the standby on {{ __neo4j_others | first }} cannot be promoted. Run
      `neo4j-standby status` on the standby.
  when: __neo4j_paired and __neo4j_serves

- name: Stop Neo4j
  sutazai.platform.clustered_service:
    name: neo4j
    state: stopped
