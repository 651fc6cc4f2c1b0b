---
# In check mode nothing has been made that could be asked for.
- name: Verify that all services are registered with the new token
  when: not ansible_check_mode
  block:
    - name: Wait until no service is registered with the old token
      ansible.builtin.uri:
        url: "{{ __registrar_url }}/v1/agent/services?filter={{ __registrar_by_another | urlencode }}"
        headers: {X-Consul-Token: "{{ registrar_consul_management_token }}"}
        use_proxy: false
      vars:
        __registrar_by_another: 'Meta.registrar == "{{ inventory_hostname }}" and not Meta.token == "{{ __registrar_token_mark }}"'
      register: __registrar_others
      until: __registrar_others is succeeded and not __registrar_others.json
      retries: "{{ registrar_interval_seconds | int + registrar_wait_seconds | int }}"
      delay: 1
      no_log: true
  rescue:
    - name: Report the services that still use the old token
      ansible.builtin.fail:
        msg: >-
          The registrar on {{ inventory_hostname }} has not registered
          {{ __registrar_others.json | default({}, true) | list | join(', ') or 'its services' }} with the new token. The old token is still valid.
          Check `journalctl -u sutazai-registrar`. If the registrar is from an older version of the collection, upgrade it with sutazai.platform.agents.
