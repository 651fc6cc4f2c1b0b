---
- name: Validate the Consul settings
  sutazai.platform.check_rules:
    role: consul

- name: Inspect the host's Consul data and DNS resolver
  sutazai.platform.consul_host_info:
    gossip_key: "{{ consul_gossip_key }}"
    data_directory: "{{ __consul_data }}"
  register: __consul_host

- name: Fail if the Consul data directory belongs to another cluster
  ansible.builtin.assert:
    that: __consul_host.healthy
    quiet: true
    fail_msg: "{{ __consul_host.problems | join('\n') }}"
