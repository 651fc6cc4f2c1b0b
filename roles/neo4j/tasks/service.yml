---
- name: Give the Neo4j supervisor access to its lock
  ansible.builtin.include_tasks:
    file: standby_register.yml
    apply: {tags: [neo4j, neo4j_service]}
  when: __neo4j_paired

# The lock of lost hosts, as in a restored snapshot of Consul, would make both new hosts wait for a primary forever.
- name: Delete the Neo4j lock of earlier hosts
  ansible.builtin.uri:
    url: "{{ __neo4j_standby_settings.consul_url }}/v1/kv/{{ __neo4j_standby_settings.consul_key }}"
    method: DELETE
    headers: {X-Consul-Token: "{{ neo4j_consul_management_token }}"}
    use_proxy: false
  changed_when: true
  no_log: true
  when: __neo4j_paired and __neo4j_new_pair and not ansible_check_mode

- name: Check which other host the running Neo4j supervisor accepts
  ansible.builtin.import_tasks: standby_status.yml
  when: __neo4j_paired and __neo4j_was_paired | default(false) and __neo4j_has_supervisor

- name: Start and enable Neo4j
  sutazai.platform.clustered_service:
    name: neo4j
    restart_paths: "{{ __neo4j_read_at_start }}"
    on_stale: "{{ 'restart' if __neo4j_awaited_by_peer else 'report' }}"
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
