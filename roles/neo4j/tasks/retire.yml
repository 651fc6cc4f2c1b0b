---
# For a host that isn't in the group any more.
- name: Check whether Neo4j is installed
  ansible.builtin.stat:
    path: "{{ __neo4j_unit }}"
  register: __neo4j_left

- name: Stop Neo4j permanently
  when: __neo4j_left.stat.exists
  block:
    - name: Check whether the Neo4j supervisor is installed
      ansible.builtin.stat:
        path: "{{ __neo4j_standby }}"
      register: __neo4j_supervisor

    - name: Read the state of this Neo4j host
      ansible.builtin.include_tasks: standby_status.yml
      when: __neo4j_supervisor.stat.exists

    - name: Fail if the Neo4j host that stays cannot take over
      ansible.builtin.assert:
        that: __neo4j_standby_status.standby_ready
        quiet: true
        fail_msg: >-
          The Neo4j primary on {{ inventory_hostname }} was not removed, because the standby on {{ __neo4j_standby_status.peer | first }} cannot be
          promoted. Run `neo4j-standby status` on the standby.
      when: __neo4j_standby_status.holds_lock | default(false) and __neo4j_standby_status.peer | first in neo4j_members

    - name: Stop and disable the backup timer, the proxy and Neo4j
      sutazai.platform.clustered_service:
        name: "{{ item }}"
        enabled: false
        state: stopped
      loop: [neo4j-backup.timer, "{{ __neo4j_guard }}", neo4j]

    - name: Deregister Neo4j from Consul
      ansible.builtin.include_role:
        name: sutazai.platform.consul_service
        tasks_from: absent
      vars:
        consul_service_name: "{{ neo4j_service }}"
      when: neo4j_register_service

    - name: Remove the Neo4j supervisor
      ansible.builtin.include_tasks: standby_remove.yml
      when: __neo4j_supervisor.stat.exists

    - name: Remove the Neo4j systemd unit
      sutazai.platform.files:
        files:
          - {path: "{{ __neo4j_unit }}", state: absent}
          - {path: "{{ __neo4j_token_file }}", state: absent}
