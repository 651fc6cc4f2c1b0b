---
- name: Read the state of this Neo4j host
  ansible.builtin.include_tasks: standby_status.yml

- name: Fail if the play does not include the Neo4j primary
  ansible.builtin.assert:
    that: >-
      ansible_play_hosts | map('extract', hostvars) | selectattr('__neo4j_standby_report.stdout', 'defined')
      | map(attribute='__neo4j_standby_report.stdout') | map('from_json') | selectattr('holds_lock') | length > 0
    quiet: true
    fail_msg: >-
      Nothing was changed, because no host of this run is the Neo4j primary. Include both Neo4j hosts in the run. If neither host is the primary,
      see "Promote a host manually" in docs/lookup/optional-components.md#neo4j.
