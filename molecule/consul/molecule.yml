---
# Three servers and a client, with the roles that need only Consul. Consul's own API is the backend of the guard and the mesh.
platforms:
  - name: molecule-consul-1
    groups: [prepare_base, prepare_pki, consul_servers, mesh]
  - name: molecule-consul-2
    groups: [prepare_base, prepare_pki, consul_servers, mesh, fabio]
  - name: molecule-consul-3
    groups: [prepare_base, prepare_pki, consul_servers, fabio]
  - name: molecule-consul-4
    groups: [prepare_base, prepare_pki, clients, converge]
provisioner:
  env:
    MOLECULE_TESTS: consul artifact consul_service guard envoy fabio failover
  inventory:
    group_vars:
      converge:
        consul_service_name: web
        consul_service_port: 22
        consul_service_tags: [primary]
        consul_service_checks:
          - {name: SSH accepts connections, tcp: "127.0.0.1:22", interval: 5s, timeout: 2s}
        guard_name: consul
        guard_port: 8443
        guard_users: [{name: operator, password: "{{ prometheus_password }}"}]
        guard_rules:
          - {path: /v1/status/leader, port: 8500, users: [operator]}
          - {path: /v1/status/peers, port: 8500, hosts: true}
          - {path: /v1/status, port: 8500, users: [operator], hosts: true}
      mesh:
        envoy_version: 1.40.0
    host_vars:
      molecule-consul-1:
        envoy_sidecars:
          - service: api
            port: 8500
            checks:
              - {name: The API responds, http: "http://127.0.0.1:8500/v1/status/leader", interval: 2s, timeout: 1s}
            entries:
              - {Kind: service-defaults, Name: api, Protocol: http, LocalRequestTimeoutMs: 600000}
              - Kind: service-intentions
                Name: api
                Sources:
                  - {Name: caller, Action: allow}
      molecule-consul-2:
        envoy_sidecars:
          - service: caller
            port: 9001
            upstreams:
              - {destination_name: api, local_bind_port: 9191}
          - service: stranger
            port: 9002
            upstreams:
              - {destination_name: api, local_bind_port: 9192}
