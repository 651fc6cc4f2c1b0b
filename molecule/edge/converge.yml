---
- name: Install the gateway
  hosts: gateways
  become: true
  roles:
    - sutazai.platform.envoy_gateway

- name: Install the load balancers
  hosts: load_balancers
  become: true
  roles:
    - sutazai.platform.haproxy
    - sutazai.platform.keepalived
