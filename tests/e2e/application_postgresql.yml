---
# The converge step of the Molecule scenario application_postgresql, whose PgBouncer needs the databases first.
- name: Create the applications' databases and PgBouncers
  hosts: converge
  become: true
  roles:
    - sutazai.platform.pgbouncer
    - sutazai.platform.application_network
  tasks:
    - name: Apply both entry points of the role
      ansible.builtin.include_role:
        name: sutazai.platform.application_postgresql
        tasks_from: "{{ entry_point }}"
      loop: [databases, main]
      loop_control: {loop_var: entry_point}
