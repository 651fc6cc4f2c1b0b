---
# For one host, before HAProxy there: clients go to another load balancer, and what this one has begun ends.
- name: Check whether keepalived is running
  sutazai.platform.clustered_service:
    name: keepalived
    state: stopped
  check_mode: true
  register: __keepalived_running

- name: Check that another load balancer can take over the virtual IP address
  when: __keepalived_running.changed and not ansible_check_mode
  block:
    - name: Check the health of the other load balancers
      ansible.builtin.uri:
        url: "{{ keepalived_check_url }}"
        status_code: [200, 503, -1]
        use_proxy: false
      delegate_to: "{{ item }}"
      loop: "{{ keepalived_members | difference([inventory_hostname]) }}"
      register: __keepalived_others

    - name: Fail if another load balancer is unhealthy
      ansible.builtin.assert:
        that: __silent | length == 0
        quiet: true
        fail_msg: >-
          keepalived on {{ inventory_hostname }} was not stopped because the load balancer on {{ __silent | join(', ') }} fails its health check ({{
          keepalived_check_url }}). Run sutazai.platform.gateway to start that load balancer first.
      vars:
        __silent: "{{ __keepalived_others.results | rejectattr('status', 'equalto', 200) | map(attribute='item') | list }}"

- name: Stop keepalived to release the virtual IP address
  sutazai.platform.clustered_service:
    name: keepalived
    state: stopped

- name: Check that another host holds the virtual IP address
  ansible.builtin.include_tasks: verify.yml
  when: __keepalived_running.changed and keepalived_members | length > 1
