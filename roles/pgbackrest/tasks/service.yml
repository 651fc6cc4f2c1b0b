---
# A restart would cut off a backup that is being taken; the server reads all that is here again on a reload.
- name: Start or reload the pgBackRest TLS server, and start the timers
  sutazai.platform.clustered_service:
    name: pgbackrest
    reload_paths:
      - "{{ __pgbackrest_configuration_file }}"
      - "{{ pgbackrest_tls_cert_file }}"
      - "{{ pgbackrest_tls_ca_file }}"
    units: >-
      {%- set units = [] -%}
      {%- for type in __pgbackrest_scheduled -%}
      {%- set _ = units.append({'name': 'pgbackrest-backup-' ~ type ~ '.timer'}) -%}
      {%- endfor -%}
      {{ units + ([{'name': 'pgbackrest-gap.timer'}] if __pgbackrest_is_repository else []) }}

- name: Stop the pgBackRest timers that are no longer configured
  sutazai.platform.clustered_service:
    name: "{{ item | basename }}"
    state: stopped
    enabled: false
  loop: "{{ __pgbackrest_obsolete_timers }}"

- name: Remove the pgBackRest timers that are no longer configured
  sutazai.platform.files:
    files:
      - {path: "{{ item }}", state: absent}
  loop: "{{ __pgbackrest_obsolete_timers }}"
