---
- name: Validate the Consul settings
  sutazai.platform.check_rules:
    role: consul

- name: Inspect the host's Consul data and DNS resolver
  sutazai.platform.consul_host_info:
    gossip_key: "{{ consul_gossip_key }}"
    data_directory: "{{ __consul_data }}"
    forwarding: "{{ consul_dns_forwarding }}"
  register: __consul_host

- name: Fail if the Consul data belongs to another cluster, or DNS cannot be forwarded
  ansible.builtin.assert:
    that: __consul_host.healthy
    quiet: true
    fail_msg: "{{ __consul_host.problems | join('\n') }}"
