---
- name: Check whether the load balancer has a Consul ACL token
  ansible.builtin.stat:
    path: "{{ __haproxy_acme_directory }}/token"
    get_checksum: false
  register: __haproxy_token_file

- name: Rotate the Consul ACL token for the ACME certificates
  ansible.builtin.include_tasks: acme_token.yml
  when: __haproxy_token_file.stat.exists
