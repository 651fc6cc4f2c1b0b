---
- name: Read the applications' PostgreSQL stores
  ansible.builtin.set_fact:
    __application_postgresql_stores: >-
      {%- set stores = {} -%}
      {%- for one in application_postgresql_applications | selectattr('stores.postgresql', 'defined') -%}
        {%- set ignored = one.settings.postgresql.ignore_startup_parameters | default([]) -%}
        {%- set _ = stores.update({one.network.gateway: dict(one.stores.postgresql, ignore_startup_parameters=ignored)}) -%}
      {%- endfor -%}
      {{ stores }}
  no_log: true
