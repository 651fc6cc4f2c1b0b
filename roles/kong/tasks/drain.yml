---
# For one host at a time. Kong takes no more connections from the moment it is told to stop, and answers what has begun.
- name: Check whether Kong is running
  sutazai.platform.clustered_service:
    name: kong
    state: stopped
  check_mode: true
  register: __kong_running

- name: Check whether the other gateways are ready
  ansible.builtin.uri:
    url: "http://{{ '[' ~ __address ~ ']' if ':' in __address else __address }}:{{ kong_status_port }}/status/ready"
    status_code: [200, 503, -1]
    use_proxy: false
  loop: "{{ kong_members | difference([inventory_hostname]) }}"
  register: __kong_others
  when: __kong_running.changed and not ansible_check_mode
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
      {{ __kong_others.results | default([]) | selectattr('status', 'defined') | rejectattr('status', 'equalto', 200)
         | map(attribute='item') | list }}

- name: Finish in-flight requests and stop Kong
  sutazai.platform.clustered_service:
    name: kong
    state: stopped
