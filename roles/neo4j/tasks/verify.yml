---
- name: Verify that this Neo4j host is the primary or the standby
  ansible.builtin.include_tasks: standby_status.yml
  vars: {__neo4j_settled: true}
  when: __neo4j_paired and not ansible_check_mode

# In check mode a host may have none yet, and then there is nothing to judge.
- name: Verify Neo4j's health and authentication
  when: __neo4j_serves and not ansible_check_mode
  module_defaults:
    ansible.builtin.uri:
      url: "{{ __neo4j_url }}{{ __neo4j_query }}"
      method: POST
      body_format: json
      headers: {Access-Mode: READ} # also for members that don't lead
      body: {statements: [{statement: RETURN 1}]}
      ca_path: "{{ neo4j_tls_ca_file }}"
      use_proxy: false
      timeout: 10
  block:
    - name: Run a test query in Neo4j
      ansible.builtin.uri:
        url_username: neo4j
        url_password: "{{ neo4j_password }}"
        force_basic_auth: true
      register: __neo4j_answer
      until: __neo4j_answer.status == 200 and not __neo4j_answer.json.errors
      retries: "{{ neo4j_wait_seconds | int // 2 }}"
      delay: 2
      no_log: true

    - name: Check that Neo4j rejects unauthenticated requests
      ansible.builtin.uri:
        status_code: [401]
      register: __neo4j_without
  rescue:
    - name: Report the failed Neo4j health check
      ansible.builtin.fail:
        msg: >-
          Neo4j on {{ inventory_hostname }}
          {{ 'accepts unauthenticated requests' if __neo4j_without.status | default(-1) == 200
          else 'does not respond at ' ~ __neo4j_url if __neo4j_answer.status | default(-1) == -1
          else 'rejects neo4j_password' if __neo4j_answer.status == 401
          else 'failed a test query: ' ~ (__neo4j_answer.json.errors | default([]) | map(attribute='message') | first | default(__neo4j_answer.status)) }}.
          Check `journalctl -u neo4j -u {{ __neo4j_guard }}`.

- name: Verify Neo4j Browser
  ansible.builtin.include_tasks: browser.yml
  when: __neo4j_serves and not ansible_check_mode and 'BROWSER' in neo4j_settings['server.http_enabled_modules'] | default('BROWSER')

- name: Verify that this Neo4j member participates in the cluster
  ansible.builtin.include_tasks: cluster.yml
  vars: {__neo4j_asked: ["{{ inventory_hostname }}"]}
  when: __neo4j_clustered and not ansible_check_mode
