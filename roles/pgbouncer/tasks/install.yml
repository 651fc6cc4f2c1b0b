---
# The drop-in is written before the package, which would start PgBouncer with its example configuration.
- name: Install PgBouncer with its systemd drop-in
  sutazai.platform.packages:
    name: [pgbouncer]
    files:
      - {path: "{{ __pgbouncer_drop_in | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __pgbouncer_drop_in }}"
        content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"
