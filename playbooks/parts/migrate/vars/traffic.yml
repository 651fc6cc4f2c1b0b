---
# What arrives at the old gateway's address, from what the inventories say. migration_gateway_… are set for its host.
__migration_traffic_host: "{{ hostvars[groups['legacy_gateway'] | first] }}"
__migration_traffic:
  address: "{{ __migration_traffic_host.migration_gateway_address | default(__migration_traffic_host.ansible_host) }}"
  port: "{{ __migration_traffic_host.migration_gateway_port | default(80) }}"
  own_port: "{{ __migration_traffic_host.migration_gateway_own_port | default(7080) }}"
  cert_file: "{{ __migration_traffic_host.migration_gateway_cert_file | default('') }}"
  key_file: "{{ __migration_traffic_host.migration_gateway_key_file | default('') }}"
  callers: "{{ __migration_traffic_host.migration_gateway_callers | default(['X-API-Key', 'Authorization', 'address']) }}"
  flags: "{{ __migration_traffic_host.migration_gateway_flags | default([]) }}"
  new_name: "{{ __migration_traffic_host.migration_gateway_new_name | default('') }}"
  new_prefix: "{{ __migration_traffic_host.migration_gateway_new_prefix | default('') }}"
__migration_traffic_inputs:
  address: "{{ __migration_traffic.address }}"
  port: "{{ __migration_traffic.port }}"
__migration_traffic_url: >-
  {{ 'https' if __migration_traffic.cert_file else 'http' }}://{{ '[' ~ __migration_traffic.address ~ ']' if ':' in __migration_traffic.address
     else __migration_traffic.address }}:{{ __migration_traffic.port }}

# The share of callers that the new platform gets, step by step, and what it may do worse than the old one.
__migration_shares: "{{ __migration_traffic_host.migration_steps | default([1, 5, 25, 50, 100]) }}"
__migration_shares_rise: >-
  {{ __migration_shares is sequence and __migration_shares is not string and __migration_shares | reject('integer') | length == 0
     and __migration_shares == __migration_shares | unique | sort and __migration_shares[0] | default(0) > 0 and __migration_shares[-1] == 100 }}
# Flags that choose nothing, or by several things.
__migration_flags_wrong: >-
  {%- set wrong = [] -%}
  {%- for flag in __migration_traffic.flags -%}
  {%- set kinds = ['path', 'header', 'body'] | select('in', flag) | list -%}
  {%- set chooses = flag.path is match('/.') if kinds == ['path'] else flag.get('values', []) | length > 0 -%}
  {%- if flag.side | default('') not in ['old', 'new'] or kinds | length != 1 or not chooses or "'" in flag | to_json -%}
  {%- set _ = wrong.append(flag) -%}
  {%- endif -%}
  {%- endfor -%}
  {{ wrong }}
__migration_gate:
  watch_seconds: "{{ __migration_traffic_host.migration_gate_seconds | default(300) }}"
  requests: "{{ __migration_traffic_host.migration_gate_requests | default(300) }}"
  errors_points: "{{ __migration_traffic_host.migration_gate_errors | default(0.5) }}"
  slower: "{{ __migration_traffic_host.migration_gate_slower | default(1.5) }}"
  patience_seconds: "{{ __migration_traffic_host.migration_gate_patience_seconds | default(3600) }}"

__migration_traffic_directory: /etc/sutazai-old-address
# On the old gateway's host, so that a rollback also finds it while the new platform is down.
__migration_dns_file: "{{ __migration_traffic_directory }}/previous-dns.json"
__migration_traffic_unit: sutazai-old-address
__migration_traffic_balancers: "{{ groups['load_balancers'] }}"

__migration_edge: >-
  {{ query('sutazai.platform.host_variable', 'platform_vip', 'platform_edge_address', host=__migration_traffic_balancers | first, default='')
     | select | list }}
__migration_dns:
  name: "{{ __migration_traffic_host.migration_dns_name | default('') }}"
  zone: "{{ __migration_traffic_host.migration_dns_zone | default(omit) }}"
  servers: "{{ __migration_traffic_host.migration_dns_servers | default([]) }}"
  key_name: "{{ __migration_traffic_host.migration_dns_key_name | default(omit) }}"
  key_secret: "{{ __migration_traffic_host.migration_dns_key_secret | default(omit) }}"
  key_algorithm: "{{ __migration_traffic_host.migration_dns_key_algorithm | default(omit) }}"
  ttl: "{{ __migration_traffic_host.migration_dns_ttl | default(omit) }}"
  addresses: >-
    {{ __migration_traffic_host.migration_dns_addresses | default(__migration_edge[:1], true)
       or __migration_traffic_balancers | map('extract', hostvars, 'platform_address') | list }}
