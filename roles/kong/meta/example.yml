---
# Apply the roles base and pki first. Set platform_address for each host in the inventory.
# The default package needs x86_64. On other hosts, set kong_package_url and kong_package_sha256.
- name: Run Kong as the gateway to two web servers
  hosts: gateways
  become: true
  serial: 1 # update one gateway at a time
  vars:
    gateway_routes: # see docs/lookup/gateway.md for all keys
      upstreams:
        - name: web
          hosts: [{address: 10.20.0.81, port: 8080}, {address: 10.20.0.82, port: 8080}]
      services:
        - {name: web, upstreams: [{name: web}], active_check: {path: /health}}
      routes:
        - {name: web, service: web, path: /}
  roles:
    - sutazai.platform.kong
