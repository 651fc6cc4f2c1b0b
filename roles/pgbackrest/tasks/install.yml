---
# The unit's settings come before the package, whose server would start with its own otherwise.
- name: Install pgBackRest with its systemd drop-in, and find existing timers
  sutazai.platform.packages:
    name: [pgbackrest]
    files:
      - {path: "{{ __pgbackrest_drop_in | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __pgbackrest_drop_in }}"
        content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"
    look_for: "{{ __pgbackrest_unwanted_timers }}"
    user:
      name: postgres
      groups: ["{{ pgbackrest_tls_group }}"]
  register: __pgbackrest_before
