---
# The hosts form a Swarm, and the role application_network has run. The playbook sutazai.platform.applications also sets up the stores.
- name: Deploy an application
  hosts: swarm_managers:agents
  become: true
  any_errors_fatal: true
  vars:
    applications:
      - name: site
        services:
          web: {image: "nginx:1.27", ports: [80]}
  roles:
    - sutazai.platform.applications
