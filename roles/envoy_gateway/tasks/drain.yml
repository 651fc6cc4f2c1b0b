---
# For one host at a time.
- name: Check whether the Envoy gateway is running
  sutazai.platform.clustered_service:
    name: envoy-gateway
    state: stopped
  check_mode: true
  register: __envoy_gateway_running

- name: Check whether the other gateways are ready
  ansible.builtin.uri:
    url: "http://{{ '[' ~ __address ~ ']' if ':' in __address else __address }}:{{ envoy_gateway_status_port }}/status/ready"
    status_code: [200, 503, -1]
    use_proxy: false
  loop: "{{ envoy_gateway_members | difference([inventory_hostname]) }}"
  register: __envoy_gateway_others
  when: __envoy_gateway_running.changed and not ansible_check_mode
  vars:
    __address: "{{ hostvars[item].platform_address }}"

- name: Fail if another gateway is not ready
  ansible.builtin.assert:
    that: __missing | length == 0
    quiet: true
    fail_msg: >-
      The gateway on {{ inventory_hostname }} was not stopped because these gateways are not ready to take over its traffic: {{ __missing | join(', ')
      }}. Run sutazai.platform.gateway to start them first.
  vars:
    __missing: >-
      {{ __envoy_gateway_others.results | default([]) | selectattr('status', 'defined') | rejectattr('status', 'equalto', 200)
         | map(attribute='item') | list }}

# Its unit has load balancers go to them, and answers what has begun.
- name: Stop the Envoy gateway
  sutazai.platform.clustered_service:
    name: envoy-gateway
    state: stopped
