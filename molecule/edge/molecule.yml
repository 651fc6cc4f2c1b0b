---
# Two load balancers with a virtual IP, in front of a gateway that routes to its own status page.
platforms:
  - name: molecule-edge-1
    groups: [prepare_base, prepare_pki, load_balancers, converge]
  - name: molecule-edge-2
    groups: [prepare_base, prepare_pki, load_balancers, converge]
  - name: molecule-edge-3
    groups: [prepare_base, prepare_pki, gateways]
provisioner:
  env:
    MOLECULE_TESTS: gateway keepalived haproxy # HAProxy's last test uses up the rate limit
  inventory:
    group_vars:
      all:
        platform_vip: "{{ (platform_subnet | split('.'))[:3] | join('.') }}.230"
        gateway_engine: envoy_gateway
        gateway_routes:
          upstreams:
            - name: status
              hosts: [{address: 127.0.0.1, port: 9901}]
          services:
            - name: status
              upstreams: [{name: status}]
              active_check: {path: /ready}
          routes:
            - {name: status, service: status, path: /ready, path_match: exact, methods: [GET]}
      load_balancers:
        haproxy_connections_maximum: 2000
        haproxy_client_requests_per_second: 20
