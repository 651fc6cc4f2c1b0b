---
# One node without Consul and stores. The container runs from Docker Hub's image.
platforms:
  - name: molecule-applications-1
    groups: [prepare_base, prepare_docker, prepare_swarm, prepare_application_network, swarm_managers, converge]
provisioner:
  inventory:
    group_vars:
      converge:
        applications:
          - name: sample
            services:
              sleeper: {image: "busybox:1.37", command: [sleep, infinity], init: true}
