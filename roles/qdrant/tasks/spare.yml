---
- name: Require a leader and active replicas on the other Qdrant nodes
  when: qdrant_members | length > 1
  block:
    - name: Query the health of the other Qdrant nodes
      sutazai.platform.qdrant_cluster_info:
        members: "{{ __qdrant_members }}"
        api_key: "{{ qdrant_password }}"
        ca_file: "{{ qdrant_tls_ca_file }}"
        without: "{{ inventory_hostname }}"
        wait_seconds: "{{ 0 if ansible_check_mode else qdrant_wait_seconds }}"
      register: __qdrant_others

    - name: Fail if the other Qdrant nodes are unhealthy
      ansible.builtin.assert:
        that: __qdrant_others.problems | length == 0
        quiet: true
        fail_msg: "Qdrant on {{ inventory_hostname }} was not stopped. {{ __qdrant_others.problems | join(' ') }}"
