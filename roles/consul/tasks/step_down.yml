---
# For one host: whoever leads is asked, not assumed, so that it changes nothing on a follower.
- name: Identify the Consul leader
  sutazai.platform.consul_cluster_info:
    url: "{{ __consul_url }}"
    token: "{{ consul_management_token }}"
    node: "{{ __consul_node }}"
  register: __consul_now
  when: __consul_server

- name: Step down as the Consul leader
  when: __consul_now.is_leader | default(false) and consul_servers | length > 1 and not ansible_check_mode
  block:
    - name: Transfer Consul leadership to another server
      ansible.builtin.uri:
        url: "{{ __consul_url }}/v1/operator/raft/transfer-leader"
        method: POST
        headers:
          X-Consul-Token: "{{ consul_management_token }}"
        use_proxy: false
        status_code: [200, 404] # before 1.15 Consul knows no such request, and the others elect a leader when this one stops
      no_log: true
      register: __consul_transfer
  rescue:
    - name: Report why Consul did not transfer leadership
      ansible.builtin.fail:
        msg: "Consul on {{ inventory_hostname }} did not transfer leadership: {{ __consul_transfer.msg | default('no response') }}"
