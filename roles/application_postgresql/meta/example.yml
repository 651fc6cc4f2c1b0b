---
# Set the variable `applications` in the inventory. First apply the role application_network to these hosts, and this role's
# entry point `databases` to the group postgresql.
- name: Connect the applications to their databases
  hosts: swarm_managers:agents
  become: true
  vars:
    application_postgresql_max_connections: 100
  roles:
    - sutazai.platform.application_postgresql
