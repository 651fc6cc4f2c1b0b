---
# Deploys the API gateways (group gateways; gateway_engine selects Kong or Envoy), the load balancers (group load_balancers) and, if platform_vip
# is set, their virtual IP. Both groups are optional. Gateways are updated one at a time, so that the others keep serving requests.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__skip_down_hosts: true, __skip_without_quorum: true}

- name: Keep the edge hosts that are down from returning with old keys
  hosts: &edge "{{ ['gateways', 'load_balancers'] | sutazai.platform.existing_groups(groups) if groups['consul_servers'] | default([]) else [] }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tags: &edge_tags [gateway, gateways, kong, envoy_gateway, load_balancers, haproxy]
  tasks:
    - name: Mark the edge hosts that are down
      ansible.builtin.include_role:
        name: sutazai.platform.edge_fence
        tasks_from: mark

- name: Install and configure the gateways, one host at a time
  hosts: "{{ 'gateways' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  serial: 1
  tags: &gateways [gateway, gateways, kong, envoy_gateway]
  tasks:
    - name: Apply the gateway role that gateway_engine selects
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ __gateway_engine }}"
    - name: Find the gateways that need a restart
      ansible.builtin.group_by:
        key: "gateway_restart_{{ 'needed' if __gateway_service.restart_needed else 'not_needed' }}"
      changed_when: false # a group in memory
      vars:
        __gateway_service: "{{ lookup('ansible.builtin.vars', '__' ~ __gateway_engine ~ '_service') }}"
  vars:
    __gateway_engine: "{{ gateway_engine | default('kong') }}"
    __edge_fence_enabled: &fenced "{{ groups['consul_servers'] | default([]) | length > 0 }}"
    __edge_registers_last: true

- name: Restart the reconfigured gateways and verify all gateways
  ansible.builtin.import_playbook: parts/restart/gateway.yml
  tags: *gateways

- name: Install and configure the load balancers
  hosts: "{{ 'load_balancers' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  vars: {__edge_fence_enabled: *fenced, __edge_registers_last: true}
  roles:
    - role: sutazai.platform.haproxy
      tags: [gateway, load_balancers, haproxy]
    - role: sutazai.platform.keepalived # holds the virtual address
      when: hostvars[inventory_hostname] | sutazai.platform.virtual_address is truthy
      tags: [gateway, load_balancers, keepalived]
  post_tasks:
    - name: Find the load balancers that need a restart
      ansible.builtin.group_by:
        key: "load_balancer_restart_{{ ('holder' if __holds else 'needed') if __stale | select | length > 0 else 'not_needed' }}"
      changed_when: false # a group in memory
      vars: # with a tag, only one of the two has been looked at
        __address: "{{ __keepalived_look.state.virtual_address | default({'own': ''}) }}"
        __holds: "{{ __address.own != '' and __address.own == __address.answers }}" # it is restarted last, so that the address moves once
        __stale:
          - "{{ (__haproxy_service | default({})).restart_needed | default(false) }}"
          - "{{ (__keepalived_service | default({})).restart_needed | default(false) }}"
      tags: [gateway, load_balancers, haproxy, keepalived]

# Its plays have the tags haproxy and keepalived.
- name: Restart the reconfigured load balancers and verify all load balancers
  ansible.builtin.import_playbook: parts/restart/load_balancers.yml
  vars:
    restart_haproxy: "{{ (__haproxy_service | default({})).restart_needed | default(false) }}"
  tags: [gateway, load_balancers]

- name: Release the updated edge hosts
  hosts: *edge
  become: true
  gather_facts: false
  any_errors_fatal: true
  tags: *edge_tags
  tasks:
    - name: Remove the marks of the updated edge hosts
      ansible.builtin.include_role:
        name: sutazai.platform.edge_fence
        tasks_from: release

# After all hosts have the new keys, because a registration fails without a Consul quorum.
- name: Register the gateways in Consul
  hosts: "{{ 'gateways' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  tags: *gateways
  tasks:
    - name: Register the gateway
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ gateway_engine | default('kong') }}"
        tasks_from: register

# Last, because the CA connects to the virtual IP address.
- name: Register the load balancers in Consul and order their ACME certificates
  hosts: "{{ 'load_balancers' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  tags: [gateway, load_balancers, haproxy]
  tasks:
    - name: Register the load balancer
      ansible.builtin.include_role:
        name: sutazai.platform.haproxy
        tasks_from: register
        apply: {tags: [haproxy_register]}
      tags: [haproxy_register]

    - name: Order and install the missing ACME certificates
      ansible.builtin.include_role:
        name: sutazai.platform.haproxy
        tasks_from: order
      when: __haproxy_fetched is defined

# Otherwise, a rebuild would restore the revoked keys. site.yml uploads these files after its other layers.
- name: Upload the inventory to the bucket if the platform has revoked a key
  hosts: "{{ ['gateways', 'load_balancers'] | sutazai.platform.existing_groups(groups) }}"
  gather_facts: false
  run_once: true
  any_errors_fatal: true
  tags: [gateway, gateways, load_balancers]
  tasks:
    - name: Upload the state directory and the inventory
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: controller
      when:
        - platform_backup_bucket | default('') | length > 0 and __down_groups is undefined
        - __guard_held.results | default([]) | selectattr('revoked', 'defined') | selectattr('revoked') | list | length > 0
