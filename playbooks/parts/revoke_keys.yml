---
# If a key was revoked, updates all load balancers at once, so that the key does not work until the last gateway has had its turn.
# In other runs, the gateways get new keys and routes first.
- name: Find the load balancers that accept a revoked API key
  hosts: "{{ 'load_balancers' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  tasks:
    - name: Compare the deployed API keys with the inventory
      ansible.builtin.include_role:
        name: sutazai.platform.haproxy
        tasks_from: find_revoked

- name: Validate the gateways' settings before the load balancers change
  hosts: "{{ 'gateways' | sutazai.platform.existing_groups(groups) if 'load_balancers_with_revoked_keys' in groups else [] }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: &facts [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Validate the routes and the consumers
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ gateway_engine | default('kong') }}"
        tasks_from: preflight

- name: Revoke the API keys on the load balancers
  hosts: "{{ 'load_balancers_with_revoked_keys' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: *facts
  vars:
    __edge_fence_enabled: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
  tasks:
    - name: Apply the role haproxy
      ansible.builtin.include_role:
        name: sutazai.platform.haproxy
