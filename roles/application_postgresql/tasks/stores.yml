---
- name: Read the applications' PostgreSQL stores
  ansible.builtin.set_fact:
    __application_postgresql_stores: >-
      {%- set users = application_postgresql_applications | selectattr('stores.postgresql', 'defined') | list -%}
      {{ dict(users | map(attribute='network.gateway') | zip(users | map(attribute='stores.postgresql'))) }}
  no_log: true
