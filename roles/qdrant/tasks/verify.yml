---
# In check mode, Qdrant may not be installed yet.
- name: Verify Qdrant's health and authentication
  when: not ansible_check_mode
  block:
    - name: Query the health of the Qdrant cluster
      sutazai.platform.qdrant_cluster_info:
        members: "{{ __qdrant_members }}"
        api_key: "{{ qdrant_password }}"
        ca_file: "{{ qdrant_tls_ca_file }}"
        wait_seconds: "{{ qdrant_wait_seconds }}"
      register: __qdrant_cluster

    - name: Fail if the Qdrant cluster is unhealthy
      ansible.builtin.assert:
        that: __qdrant_cluster.problems | length == 0
        quiet: true
        fail_msg: "{{ __qdrant_cluster.problems | join(' ') }} Check `journalctl -u qdrant`."

    - name: Send an unauthenticated request to Qdrant
      ansible.builtin.uri:
        url: "{{ __qdrant_url }}/collections"
        ca_path: "{{ qdrant_tls_ca_file }}"
        use_proxy: false
        timeout: 10
        status_code: [200, 401, 403]
      register: __qdrant_without
      until: __qdrant_without is succeeded
      retries: "{{ qdrant_wait_seconds | int // 10 }}"
      delay: 2

    - name: Fail if Qdrant accepts unauthenticated requests
      ansible.builtin.assert:
        that: __qdrant_without.status != 200
        quiet: true
        fail_msg: Qdrant on {{ inventory_hostname }} accepts unauthenticated requests. Run the playbook memory.
