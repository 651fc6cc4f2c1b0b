---
# Fails if a load balancer or gateway, also one outside --limit, gives more access to an application than the inventory does.
#   __routes_of  the name of the only application to check
- name: Check that the edge protects the applications' routes
  hosts: "{{ 'all' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  vars:
    __listed: "{{ applications | default([], true) }}"
    __paths: "{{ (__listed | selectattr('name', 'eq', __routes_of) | list if __routes_of is defined else __listed) | sutazai.platform.application_paths }}"
    __edge: "{{ (groups['load_balancers'] | default([]) + groups['gateways'] | default([])) | unique if __paths.all else [] }}"
    __edge_down: "{{ __edge | intersect(groups['platform_down'] | default([])) }}"
  tasks:
    # Each host queries its share of the edge, so that Ansible works on them in parallel.
    - name: Compare the edge's routes with the inventory
      sutazai.platform.application_edge_info:
        paths: "{{ __paths }}"
        consumers: "{{ (__its.haproxy_routes | default(__gateway_routes)).consumers | default([], true) | length > 0 }}"
        components: "{{ ([__components.haproxy] if item in groups['load_balancers'] | default([]) else []) + __gateway }}"
      vars:
        __its: "{{ hostvars[item] }}"
        __gateway_routes: >-
          {{ lookup('sutazai.platform.host_variable', 'gateway_routes', host=groups['gateways'] | default([]) | first | default(''), default={}) }}
        __gateway: "{{ [__components[__its.gateway_engine | default('kong')]] if item in groups['gateways'] | default([]) else [] }}"
        __components:
          haproxy: {kind: haproxy, file: /etc/haproxy/haproxy.cfg, url: "http://127.0.0.1:{{ __its.haproxy_status_port | default(8404) }}/configuration"}
          kong: {kind: gateway, file: /etc/kong/kong.json, url: "http://127.0.0.1:{{ __its.kong_admin_port | default(8001) }}/routes?size=1000"}
          envoy_gateway:
            kind: gateway
            file: /etc/envoy-gateway/xds/rds.json
            url: http://127.0.0.1:{{ __its.envoy_gateway_admin_port | default(9901) }}/config_dump?resource=dynamic_route_configs
      delegate_to: "{{ item }}"
      loop: "{{ (__edge | reject('in', __edge_down) | list)[ansible_play_batch.index(inventory_hostname) :: ansible_play_batch | length] }}"

    - name: Keep the edge hosts that are down from returning with other routes
      when: __edge_down | length > 0 and inventory_hostname == ansible_play_batch[0]
      block:
        - name: Mark the edge hosts that are down
          ansible.builtin.include_role:
            name: sutazai.platform.edge_fence
            tasks_from: mark

        - name: Fail if an edge host could return with its old routes
          ansible.builtin.fail:
            msg: Consul is unavailable, so nothing keeps {{ __edge_down | join(', ') }} from serving old routes. Repeat the run when Consul has a quorum.
          when: __edge_fence_found.status | default(-1) not in [200, 404] and not ansible_check_mode
