---
- name: Give the Neo4j supervisor access to its lock
  ansible.builtin.include_tasks:
    file: standby_register.yml
    apply: {tags: [neo4j, neo4j_service]}
  when: __neo4j_paired

# A standalone server that gets a standby restarts at once, because the standby waits for it.
- name: Start and enable Neo4j
  sutazai.platform.clustered_service:
    name: neo4j
    restart_paths: "{{ __neo4j_read_at_start }}"
    on_stale: "{{ 'restart' if __neo4j_paired and not __neo4j_was_paired | default(true) else 'report' }}"
  register: __neo4j_service

- name: Start the timer of the Neo4j consistency check
  sutazai.platform.clustered_service:
    name: neo4j-standby-check.timer
  when: __neo4j_paired

- name: Wait until this Neo4j host is the primary or the standby
  ansible.builtin.import_tasks: standby_status.yml
  vars: {__neo4j_settled: true}
  when: __neo4j_paired and not ansible_check_mode

# Until then it only listens on 127.0.0.1.
- name: Set the Neo4j password
  ansible.builtin.include_tasks: password.yml
  when: __neo4j_serves and not ansible_check_mode
