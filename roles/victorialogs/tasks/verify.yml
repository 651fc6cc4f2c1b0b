---
# In check mode, VictoriaLogs may not be installed yet.
- name: Verify the health and authentication of VictoriaLogs
  when: not ansible_check_mode
  block:
    - name: Wait until VictoriaLogs serves a query
      ansible.builtin.uri:
        url: "{{ __victorialogs_query_url }}"
        ca_path: "{{ victorialogs_tls_ca_file }}"
        use_proxy: false
        url_username: "{{ victorialogs_user }}"
        url_password: "{{ victorialogs_password }}"
        force_basic_auth: true
      register: __victorialogs_state
      until: __victorialogs_state.status | default(-1) == 200
      retries: "{{ victorialogs_wait_seconds }}"
      delay: 1
      no_log: true

    - name: Check that VictoriaLogs rejects unauthenticated requests
      ansible.builtin.uri:
        url: "{{ __victorialogs_query_url }}"
        ca_path: "{{ victorialogs_tls_ca_file }}"
        use_proxy: false
        status_code: [401]
      register: __victorialogs_without
  rescue:
    - name: Report the failed VictoriaLogs health check
      ansible.builtin.fail:
        msg: >-
          VictoriaLogs on {{ inventory_hostname }}
          {{ 'accepts unauthenticated requests' if __victorialogs_without.status | default(-1) == 200
          else 'does not respond on port ' ~ victorialogs_port if __victorialogs_state.status | default(-1) == -1
          else 'returns HTTP ' ~ __victorialogs_state.status ~ ' to an authenticated request' }}.
          Check `journalctl -u victorialogs -u {{ __victorialogs_guard }}`.
