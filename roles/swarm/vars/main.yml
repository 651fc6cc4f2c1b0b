---
__swarm_manager_addresses: "{{ swarm_managers | map('extract', hostvars, 'platform_address') | list }}"
# Docker contacts only the first address, so that must be a manager that is known to work.
__swarm_join_addresses: "{{ ([hostvars[__swarm_seed.host].platform_address] + __swarm_manager_addresses) | unique }}"
__swarm_is_manager: "{{ inventory_hostname in swarm_managers }}"
__swarm_nodes: >-
  {%- set nodes = [] -%}
  {%- for host in swarm_managers + swarm_workers -%}
  {%- set _ = nodes.append({
    'hostname': host.split('.')[0],
    'address': hostvars[host].platform_address,
    'role': 'manager' if host in swarm_managers else 'worker',
    'availability': swarm_manager_availability | default('active') if host in swarm_managers else 'active',
    'labels': {'sutazai.agents': (host in groups['agents'] | default([])) | ternary('true', 'false')}
              | combine({'sutazai.failure_domain': hostvars[host].platform_failure_domain | string} if 'platform_failure_domain' in hostvars[host] else {})
              | combine((swarm_node_labels | default({}))[host] | default({})),
  }) -%}
  {%- endfor -%}
  {{ nodes }}
__swarm_members: >-
  {{ __swarm_nodes | map('dict2items') | map('selectattr', 'key', 'in', ['hostname', 'address', 'role']) | map('items2dict') | list }}
__swarm_this_node: "{{ __swarm_nodes | selectattr('hostname', 'equalto', inventory_hostname.split('.')[0]) | list }}"
__swarm_witness: "{{ (swarm_managers | difference([inventory_hostname]) + swarm_managers) | first }}"
__swarm_leaving: >-
  {%- set leaving = [] -%}
  {%- for host in swarm_removed -%}
  {%- set _ = leaving.append({'hostname': host.split('.')[0], 'address': hostvars[host].platform_address}) -%}
  {%- endfor -%}
  {{ leaving }}
# The live nodes by role, and the labels that this role hasn't given them by itself.
__swarm_live_hosts: >-
  {%- set found = {'manager': [], 'worker': [], 'labels': {}} -%}
  {%- for node in __swarm_live.nodes -%}
  {%- set host = (swarm_managers + swarm_workers) | select('match', node.hostname ~ '([.]|$)') | first | default(node.hostname) -%}
  {%- set _ = found[node.role].append(host) -%}
  {%- set labels = node.labels | dict2items | selectattr('key', 'match', 'sutazai[.]') -%}
  {%- set labels = labels | rejectattr('key', 'in', ['sutazai.agents', 'sutazai.failure_domain']) | items2dict -%}
  {%- if labels -%}
  {%- set _ = found.labels.update({host: labels}) -%}
  {%- endif -%}
  {%- endfor -%}
  {{ found }}
