---
# The migration stops the new server with systemctl, which would cause a failover.
- name: Fail if the new Neo4j has a standby
  ansible.builtin.assert:
    that: groups['neo4j'] | default([]) | length != 2
    quiet: true
    fail_msg: The group neo4j has 2 hosts. Migrate to one host, and add the standby after the migration is finished.

- name: Check the Neo4j step against both surveys
  sutazai.platform.migration_neo4j_plan:
    step: "{{ migration_step.name }}"
    state: "{{ 'absent' if __migration_back else 'present' }}"
    old: "{{ __neo4j_servers.old.survey }}"
    new: "{{ __neo4j_servers.new.survey }}"
    leave: "{{ __migration_neo4j_inputs.leave }}"
  register: __migration_result
