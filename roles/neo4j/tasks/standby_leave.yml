---
- name: Read the state of this Neo4j host
  ansible.builtin.include_tasks: standby_status.yml

- name: Fail if the remaining Neo4j host is not the primary
  ansible.builtin.assert:
    that: __neo4j_has_data and __neo4j_standby_status.state not in ['standby', 'waiting']
    quiet: true
    fail_msg: >-
      Neo4j on {{ inventory_hostname }} was not changed, because the host is not the primary and would start without the current data. Stop Neo4j
      on the other host, wait until `neo4j-standby status` on this host shows the state primary, and run the playbook again.

- name: Stop the Neo4j supervisor
  sutazai.platform.clustered_service:
    name: neo4j
    state: stopped

- name: Delete the Neo4j lock and the base copy
  ansible.builtin.command:
    argv: ["{{ __neo4j_standby }}", leave]
    removes: "{{ __neo4j_standby_state_file }}"

- name: Remove the Neo4j supervisor
  ansible.builtin.include_tasks: standby_remove.yml
