---
# The lab cannot download Kong. Set KONG_PACKAGE_URL and KONG_PACKAGE_SHA256 to those of a Debian package.
platforms:
  - name: molecule-kong-1
    groups: [prepare_base, prepare_pki, gateways]
provisioner:
  env:
    MOLECULE_TESTS: gateway
  inventory:
    group_vars:
      gateways:
        kong_package_url: "{{ lookup('ansible.builtin.env', 'KONG_PACKAGE_URL') }}"
        kong_package_sha256: "{{ lookup('ansible.builtin.env', 'KONG_PACKAGE_SHA256') }}"
        kong_register_service: false
        gateway_routes:
          upstreams:
            - name: status
              hosts: [{address: "{{ platform_address }}", port: 8100}]
          services:
            - name: status
              upstreams: [{name: status}]
              active_check: {path: /status}
          routes:
            - {name: status, service: status, path: /status, path_match: exact, methods: [GET]}
