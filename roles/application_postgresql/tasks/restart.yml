---
- name: Read the applications
  ansible.builtin.import_tasks: stores.yml

# Open sessions are closed. New connections wait in the socket's queue.
- name: Restart each application's PgBouncer
  sutazai.platform.clustered_service:
    name: "{{ __application_postgresql_name }}@{{ item }}.service"
    state: restarted
  loop: "{{ __application_postgresql_stores | list }}"

- name: Verify the applications' PgBouncers
  ansible.builtin.import_tasks: verify.yml
