---
# Brings PostgreSQL's accounts, Patroni and PgBouncer to the inventory's passwords. Imported by rotate_secrets.yml. Nothing is restarted.
- name: Rotate the PostgreSQL passwords
  hosts: postgresql:&rotate_secrets_postgresql
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Change the passwords of the PostgreSQL accounts
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: rotate
        public: true
    - name: Change the password of the PgBouncer user
      ansible.builtin.include_role:
        name: sutazai.platform.pgbouncer
        tasks_from: rotate
    - name: Order the Patroni members so that the leader reloads last
      ansible.builtin.group_by:
        key: "patroni_rotate_{{ 'leader' if __patroni_cluster.leader == inventory_hostname else 'replica' }}"
      changed_when: false # a group in memory

- name: Reload the passwords, one member at a time
  hosts: patroni_rotate_replica:patroni_rotate_leader
  become: true
  gather_facts: false
  serial: 1
  tasks:
    - name: Reload Patroni with the new passwords
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: rotate_reload
    - name: Reload PgBouncer with the new passwords
      ansible.builtin.include_role:
        name: sutazai.platform.pgbouncer
        tasks_from: rotate_reload
