---
- name: Resume the autoscaler
  ansible.builtin.uri:
    url: "{{ __autoscaler_url }}/v1/kv/{{ autoscaler_prefix }}/hold"
    method: DELETE
    headers: {X-Consul-Token: "{{ autoscaler_consul_management_token }}"}
    use_proxy: false
  delegate_to: "{{ __autoscaler_api_host }}"
  run_once: true
  changed_when: true # a key in Consul
  no_log: true
