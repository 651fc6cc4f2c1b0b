---
# First out of Consul, so that no new client comes; those that are there lose their connection when it stops, and get another one.
- name: Deregister the PostgreSQL services from Consul
  ansible.builtin.include_role:
    name: sutazai.platform.consul_service
    tasks_from: absent
  vars:
    consul_service_name: "{{ item }}"
  loop: ["{{ pgbouncer_service_rw }}", "{{ pgbouncer_service_ro }}"]
  when: pgbouncer_register_service

- name: Stop and disable PgBouncer and its watchdog
  sutazai.platform.clustered_service:
    name: pgbouncer
    state: stopped
    enabled: false
    units: [{name: pgbouncer-watchdog, state: stopped, enabled: false}]
