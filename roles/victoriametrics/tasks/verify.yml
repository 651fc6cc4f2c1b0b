---
# In check mode a host may have none yet, and then there is nothing to judge.
- name: Verify VictoriaMetrics' data and authentication
  when: not ansible_check_mode
  block:
    - name: Wait until VictoriaMetrics has recent metrics
      ansible.builtin.uri:
        url: "{{ __victoriametrics_url }}/api/v1/query?query=count(up)"
        ca_path: "{{ victoriametrics_tls_ca_file }}"
        use_proxy: false
        url_username: "{{ victoriametrics_user }}"
        url_password: "{{ victoriametrics_password }}"
        force_basic_auth: true
      register: __victoriametrics_state
      until: __victoriametrics_state.json.data.result | default([]) | length > 0
      retries: "{{ victoriametrics_wait_seconds }}"
      delay: 1
      no_log: true

    - name: Check that VictoriaMetrics rejects unauthenticated requests
      ansible.builtin.uri:
        url: "{{ __victoriametrics_url }}/api/v1/query?query=up"
        ca_path: "{{ victoriametrics_tls_ca_file }}"
        use_proxy: false
        status_code: [401]
      register: __victoriametrics_without
  rescue:
    - name: Report the failed VictoriaMetrics health check
      ansible.builtin.fail:
        msg: >-
          VictoriaMetrics on {{ inventory_hostname }}
          {{ 'accepts unauthenticated requests' if __victoriametrics_without.status | default(-1) == 200
          else 'does not respond at ' ~ __victoriametrics_url if __victoriametrics_state.status | default(-1) == -1
          else 'returns HTTP ' ~ __victoriametrics_state.status ~ ' to an authenticated request' if __victoriametrics_state.status != 200
          else 'has no recent metrics. Run sutazai.platform.observability to configure remote write in Prometheus' }}.
          Check `journalctl -u victoriametrics`.
