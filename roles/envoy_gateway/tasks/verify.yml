---
# In check mode a host may have no gateway yet, or one with other routes, and then there is nothing to judge.
- name: Verify the readiness and routes of the Envoy gateway
  when: not ansible_check_mode
  block:
    - name: Wait until the Envoy gateway is ready
      ansible.builtin.uri:
        url: "{{ __envoy_gateway_status_url }}/status/ready"
        use_proxy: false
      register: __envoy_gateway_ready
      until: __envoy_gateway_ready is succeeded
      retries: "{{ envoy_gateway_wait_seconds }}"
      delay: 1

    - name: Send a test request to the Envoy gateway
      ansible.builtin.uri:
        url: "{{ __envoy_gateway_url }}"
        validate_certs: false # whether it answers on its own host is the question
        use_proxy: false
        follow_redirects: none
        status_code: "{{ range(200, 600) | list }}" # any answer will do, also that no route is for this
      register: __envoy_gateway_answer

    - name: Query Envoy for its active configuration versions
      ansible.builtin.uri:
        url: "{{ __envoy_gateway_admin_url }}{{ __envoy_gateway_versions_query }}"
        use_proxy: false
        return_content: true
      register: __envoy_gateway_reported

    - name: Fail if Envoy runs an outdated configuration
      ansible.builtin.assert:
        that: __envoy_gateway_reported.json.stats | sort(attribute='name') == __envoy_gateway_versions
        quiet: true
  rescue:
    - name: Report why the Envoy gateway check failed
      ansible.builtin.fail:
        msg: >-
          The gateway on {{ inventory_hostname }}
          {{ 'is not ready (' ~ __envoy_gateway_status_url ~ '/status/ready returned ' ~ __envoy_gateway_ready.status | default('nothing') ~ ')'
             if __envoy_gateway_ready.status | default(-1) != 200
             else 'is ready but does not respond at ' ~ __envoy_gateway_url if __envoy_gateway_answer.status | default(-1) <= 0
             else 'has routes that differ from envoy_gateway_routes. Run sutazai.platform.gateway to apply them' }}.
          Check the log with journalctl -u envoy-gateway.
