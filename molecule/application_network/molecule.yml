---
platforms:
  - name: molecule-application-network-1
    groups: [prepare_base, prepare_docker, prepare_swarm, swarm_managers, converge]
provisioner:
  inventory:
    group_vars:
      converge:
        application_network_encrypted: false # the containers use the machine's kernel, which may lack IPsec
        applications:
          - name: shop
            services:
              api: {image: "example.invalid/api:1"}
            egress: [{ports: [443], destinations: [192.0.2.0/24]}]
