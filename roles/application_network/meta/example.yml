---
# In the inventory, set platform_address for each host, and the variable `applications`.
- name: Create and isolate the applications' networks
  hosts: swarm_managers:agents
  become: true
  any_errors_fatal: true
  vars:
    application_network_encrypted: true
  roles:
    - sutazai.platform.application_network
