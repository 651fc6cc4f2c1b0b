---
# Apply the roles base, pki and application_network first, and deploy the stores that the applications use.
# Set platform_address for each host in the inventory.
- name: Serve the stores of an application under their usual names
  hosts: swarm_managers:agents
  become: true
  vars:
    applications:
      - {name: shop, compose_file: files/compose.yml}
  roles:
    - sutazai.platform.application_proxy
