---
- name: Mark every PgBouncer of this host as unused
  ansible.builtin.set_fact:
    __application_postgresql_stores: {}
  no_log: true

- name: Remove all PgBouncers of the applications
  ansible.builtin.import_tasks: remove.yml
