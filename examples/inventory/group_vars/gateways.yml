---
# The API gateway's consumers, backends and routes (docs/lookup/gateway.md).

gateway_engine: envoy_gateway # envoy_gateway or kong
gateway_routes:
  consumers: # API clients and their tenants; without consumers, authentication is off
    - {name: first, keys: ["{{ gateway_api_key }}"]}
    # The probe of the monitoring hosts. Its tenant must have no other use.
    - {name: monitoring, keys: ["{{ prometheus_probe_key }}"], tenants: [2147483647], requests_per_minute: 300}
  upstreams:
    - name: fabio
      hosts: >-
        {%- set hosts = [] -%}
        {%- for host in groups['fabio'] -%}
        {%- set _ = hosts.append({'address': hostvars[host].platform_address, 'port': 9999}) -%}
        {%- endfor -%}
        {{ hosts }}
  services:
    - name: agents
      protocol: https
      tls: {server_name: fabio.service.consul}
      upstreams: [{name: fabio}]
      idle_timeout_seconds: "{{ platform_model_deadline_seconds | default(900) | int + 30 }}"
      chunked_requests: true # otherwise an overloaded Fabio can cut off a response
      retries: 8 # enough for the few seconds in which Fabio still routes to the agents of a failed host
      active_check: {path: /health, interval_seconds: 2, timeout_seconds: 1, unhealthy_after: 2}
  routes:
    - {name: agents, service: agents, path: /v1, repeatable: true}
