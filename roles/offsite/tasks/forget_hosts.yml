---
# The catalog has the lost hosts with their node IDs, and Consul rejects a new agent whose name belongs to another ID.
- name: Remove the lost hosts from Consul
  module_defaults:
    ansible.builtin.uri:
      headers: {X-Consul-Token: "{{ offsite_consul_token }}"}
      use_proxy: false
  no_log: true
  block:
    - name: List the nodes in Consul's catalog
      ansible.builtin.uri:
        url: "{{ __offsite_consul_url }}/v1/catalog/nodes"
      register: __offsite_nodes

    - name: Deregister the nodes with their services and sessions
      ansible.builtin.uri:
        url: "{{ __offsite_consul_url }}/v1/catalog/deregister"
        method: PUT
        body_format: json
        body: {Node: "{{ item }}"}
      loop: "{{ __offsite_nodes.json | map(attribute='Node') | list }}"
      changed_when: true

    # With these keys, Patroni would wait for the lost leader instead of creating a cluster.
    - name: Delete Patroni's keys
      ansible.builtin.uri:
        url: "{{ __offsite_consul_url }}/v1/kv/service/{{ offsite_postgresql_stanza }}/?recurse=true"
        method: DELETE
      changed_when: true

    # A new pair of empty hosts would wait for the lost primary.
    - name: List the keys of Neo4j's pairs
      ansible.builtin.uri:
        url: "{{ __offsite_consul_url }}/v1/kv/neo4j/?keys=true"
        status_code: [200, 404]
      register: __offsite_neo4j_keys

    - name: Delete the locks of the Neo4j primaries
      ansible.builtin.uri:
        url: "{{ __offsite_consul_url }}/v1/kv/{{ item }}"
        method: DELETE
      loop: "{{ __offsite_neo4j_keys.json | default([]) | select('match', 'neo4j/[^/]+/lock$') | list }}"
      changed_when: true

    # The leader registers the members once a minute.
    - name: Wait until the Consul servers are registered again
      ansible.builtin.uri:
        url: "{{ __offsite_consul_url }}/v1/health/service/consul?passing=true"
      register: __offsite_servers
      until: __offsite_servers.json | default([]) | length >= __offsite_members.consul | length
      retries: 90
      delay: 2
