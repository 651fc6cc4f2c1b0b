---
__edge_fence_program: /usr/local/sbin/sutazai-edge-fence
__edge_fence_service: /etc/systemd/system/sutazai-edge-fence.service
# A configuration entry, unlike a key, is readable with the token that every Consul agent already has.
__edge_fence_name: sutazai-outdated-edge
__edge_fence_api: http://127.0.0.1:8500
# A server that has just returned could otherwise respond with its old state.
__edge_fence_entry: /v1/config/service-defaults/{{ __edge_fence_name }}?consistent
__edge_fence_server: "{{ inventory_hostname | sutazai.platform.consul_server_for(edge_fence_consul_servers, groups) }}"
__edge_fence_revision: >-
  {{ [lookup('sutazai.platform.host_variable', 'gateway_routes', 'kong_routes', 'envoy_gateway_routes',
             host=groups['gateways'] | default([]) | first | default(''), default={}),
      lookup('sutazai.platform.host_variable', 'haproxy_routes', host=groups['load_balancers'] | default([]) | first | default(''), default={}),
      applications | default([]) | sutazai.platform.application_paths] | to_json(sort_keys=true) | hash('sha256') }}
__edge_fence_applied:
  host: "{{ inventory_hostname }}"
  revision: "{{ __edge_fence_revision }}"
  consul: "{{ __edge_fence_api | urlsplit('netloc') }}"
  entry: "{{ __edge_fence_entry }}"
  tokens_file: /etc/consul.d/tokens.json
# With fewer than 3 Consul servers, one failed host could pass for an isolation.
__edge_fence_witnesses: >-
  {{ [edge_fence_consul_servers, edge_fence_hosts] | select | map('map', 'extract', hostvars, 'platform_address') | map('sort') | unique | list
     if edge_fence_consul_servers | length > 2 else [] }}

__edge_fence_down: "{{ edge_fence_hosts | intersect(groups['platform_down'] | default([])) }}"
__edge_fence_skipped: "{{ edge_fence_hosts | difference(ansible_play_hosts) | sort }}"
__edge_fence_available: "{{ __edge_fence_found.status | default(-1) in [200, 404] }}"
__edge_fence_marks: "{{ __edge_fence_found.json.Meta | default({}) }}"
# A host keeps its mark until a run has updated it, even if it leaves the edge's groups.
__edge_fence_wanted_marks: >-
  {%- set marks = dict(__edge_fence_marks.items() | rejectattr(0, 'in', __edge_fence_updated)) -%}
  {%- for host in __edge_fence_down if not marks.get(host, '').startswith(__edge_fence_revision) -%}
  {%- set _ = marks.update({host: __edge_fence_revision ~ ' ' ~ __edge_fence_time}) -%}
  {%- endfor -%}
  {{ marks }}
# The hosts' clocks decide, and the controller's may differ.
__edge_fence_time: "{{ (__edge_fence_found.date | replace('GMT', '+0000') | to_datetime('%a, %d %b %Y %H:%M:%S %z')).timestamp() | int }}"
# The hosts on which this run has configured every unit.
__edge_fence_updated: >-
  {%- set hosts = [] -%}
  {%- for host in edge_fence_hosts -%}
  {%- set needed = hostvars[host].group_names | intersect(['load_balancers', 'gateways']) -%}
  {%- set _ = hosts.extend([host] if hostvars[host].__edge_fence_units | default([]) | length >= needed | length else []) -%}
  {%- endfor -%}
  {{ hosts }}
