---
# One node without Consul and stores. The container runs from Docker Hub's image.
platforms:
  - name: molecule-applications-1
    groups: [prepare_base, prepare_docker, prepare_swarm, swarm_managers, converge]
provisioner:
  playbooks:
    converge: ${MOLECULE_PROJECT_DIRECTORY}/playbooks/applications.yml # the services need the networks of another role
  inventory:
    group_vars:
      converge:
        application_network_encrypted: false # the containers use the machine's kernel, which may lack IPsec
        applications:
          - name: sample
            services:
              sleeper: {image: "busybox:1.37", command: [sleep, infinity], init: true}
