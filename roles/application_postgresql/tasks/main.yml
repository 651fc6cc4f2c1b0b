---
- name: Read the applications
  ansible.builtin.import_tasks: stores.yml
- name: Remove the PgBouncers that no application uses
  ansible.builtin.import_tasks: remove.yml
- name: Install PgBouncer for the applications
  ansible.builtin.import_tasks: install.yml
  when: __application_postgresql_stores | length > 0 and not __application_postgresql_installed
- name: Configure the applications' PgBouncers
  ansible.builtin.import_tasks: configure.yml
  when: __application_postgresql_stores | length > 0
- name: Start the applications' PgBouncers
  ansible.builtin.import_tasks: service.yml
