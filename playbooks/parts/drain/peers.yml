---
# Verifies the load balancers, gateways, Fabio instances and registries that take over the requests of the hosts in __draining.
- name: Verify the hosts that take over requests during the drain
  hosts: >-
    {{ ['load_balancers', 'gateways', 'fabio', 'registry'] | select('in', groups) | map('extract', groups)
       | reject('subset', groups['all'] | difference(__draining | default([]))) | flatten | difference(__draining | default([])) }}
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Verify each service that takes over requests
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ __peer.role }}"
        tasks_from: verify
      loop: "{{ groups | sutazai.platform.roles_with('drain', inventory_hostname, gateway_engine | default('')) }}"
      loop_control:
        loop_var: __peer
        label: "{{ __peer.role }}"
      when: __peer.role in ['haproxy', 'envoy_gateway', 'kong', 'fabio', 'registry'] and groups[__peer.group] | intersect(__draining) | length > 0
