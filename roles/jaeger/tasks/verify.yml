---
# In check mode a host may have none yet, and then there is nothing to judge.
- name: Verify Jaeger's health and authentication
  when: not ansible_check_mode
  block:
    - name: Wait until Jaeger lists the traced services
      ansible.builtin.uri:
        url: "{{ __jaeger_url }}/api/v3/services"
        ca_path: "{{ jaeger_tls_ca_file }}"
        use_proxy: false
        url_username: "{{ jaeger_user }}"
        url_password: "{{ jaeger_password }}"
        force_basic_auth: true
      register: __jaeger_state
      until: __jaeger_state.status | default(-1) == 200
      retries: "{{ jaeger_wait_seconds }}"
      delay: 1
      no_log: true

    - name: Check that Jaeger rejects unauthenticated requests
      ansible.builtin.uri:
        url: "{{ __jaeger_url }}/api/v3/services"
        ca_path: "{{ jaeger_tls_ca_file }}"
        use_proxy: false
        status_code: [401]
      register: __jaeger_without
  rescue:
    - name: Report the failed Jaeger health check
      ansible.builtin.fail:
        msg: >-
          Jaeger on {{ inventory_hostname }}
          {{ 'accepts unauthenticated requests' if __jaeger_without.status | default(-1) == 200
          else 'does not respond at ' ~ __jaeger_url if __jaeger_state.status | default(-1) == -1
          else 'returns HTTP ' ~ __jaeger_state.status ~ ' to an authenticated request' }}.
          Check `journalctl -u jaeger -u {{ __jaeger_guard }}`.
