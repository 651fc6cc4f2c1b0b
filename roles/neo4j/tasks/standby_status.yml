---
# With __neo4j_settled, waits until this host is the primary or a standby that can be promoted.
- name: Read the state of the Neo4j primary or standby
  block:
    - name: Query the Neo4j supervisor
      ansible.builtin.command:
        argv: ["{{ __neo4j_standby }}", status]
      register: __neo4j_standby_report
      until: not __neo4j_settled | default(false) or (__neo4j_standby_report.stdout | default('{}', true) | from_json).state in ['primary', 'standby']
      retries: "{{ neo4j_wait_seconds | int // 2 }}"
      delay: 2
      check_mode: false
      changed_when: false # only reads
  rescue:
    - name: Report the state of the Neo4j supervisor
      ansible.builtin.fail:
        msg: >-
          Neo4j on {{ inventory_hostname }} is neither a serving primary nor a standby that can be promoted. Its state is
          {{ __neo4j_standby_status.state | default('unknown') }}: {{ __neo4j_standby_status.reason | default('the supervisor is not installed') }}.
          Check `journalctl -u neo4j` on both hosts, and see docs/lookup/optional-components.md#neo4j.
