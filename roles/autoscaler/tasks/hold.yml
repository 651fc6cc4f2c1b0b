---
- name: Pause the autoscaler by writing a key to Consul
  ansible.builtin.uri:
    url: "{{ __autoscaler_url }}/v1/kv/{{ autoscaler_prefix }}/hold"
    method: PUT
    body_format: json
    body: {reason: "{{ autoscaler_hold_reason }}", until: "{{ now().timestamp() | int + autoscaler_hold_seconds | int }}"}
    headers: {X-Consul-Token: "{{ autoscaler_consul_management_token }}"}
    use_proxy: false
  delegate_to: "{{ __autoscaler_api_host }}"
  run_once: true
  changed_when: true # a key in Consul
  no_log: true
