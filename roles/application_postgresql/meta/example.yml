---
# Set the variable `applications` in the inventory, and apply the roles patroni, pgbouncer and application_network first.
- name: Create the applications' databases
  hosts: postgresql
  become: true
  tasks:
    - name: Create the databases, users and extensions
      ansible.builtin.include_role:
        name: sutazai.platform.application_postgresql
        tasks_from: databases

- name: Connect the applications to their databases
  hosts: swarm_managers:agents
  become: true
  roles:
    - sutazai.platform.application_postgresql
