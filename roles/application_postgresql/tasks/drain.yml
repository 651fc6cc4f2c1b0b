---
- name: Read the applications
  ansible.builtin.import_tasks: stores.yml

# The socket stays open, and starts PgBouncer again for the next client.
- name: Stop each application's PgBouncer
  sutazai.platform.clustered_service:
    name: "{{ __application_postgresql_name }}@{{ item }}.service"
    state: stopped
  loop: "{{ __application_postgresql_stores | list }}"
