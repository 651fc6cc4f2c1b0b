---
- name: Fail if this Neo4j server is a cluster member
  ansible.builtin.assert:
    that: not __neo4j_clustered
    quiet: true
    fail_msg: >-
      Nothing was restored, because Neo4j on {{ inventory_hostname }} is a cluster member. To restore a cluster, seed all members from the backup. See
      docs/lookup/optional-components.md#neo4j.

- name: Find the Neo4j primary
  ansible.builtin.include_tasks: standby_primary.yml
  when: __neo4j_paired

# A standby then copies the restored databases from the primary.
- name: Restore the Neo4j server
  ansible.builtin.include_tasks: restore_server.yml
  when: __neo4j_serves
