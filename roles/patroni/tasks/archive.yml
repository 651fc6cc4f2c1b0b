---
# With several repositories each gets the log by itself, and later what it missed.
- name: Set up WAL archiving to several repositories
  sutazai.platform.clustered_service:
    name: pgbackrest-fill.path
    files:
      - path: "{{ __patroni_archive }}"
        content: "#!/usr/bin/python3\n{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/postgresql/pgbackrest_archive.py') }}"
        mode: "0755"
      - path: "{{ __patroni_fill_unit }}.service"
        content: "{{ lookup('sutazai.platform.template', 'pgbackrest-fill.service.j2') }}"
      - path: "{{ __patroni_fill_unit }}.path"
        content: "{{ lookup('sutazai.platform.template', 'pgbackrest-fill.path.j2') }}"
  when: __patroni_archives_apart

- name: Stop the systemd unit that archives missed WAL segments
  sutazai.platform.clustered_service:
    name: pgbackrest-fill.path
    state: stopped
    enabled: false
  when: not __patroni_archives_apart

- name: Remove the script and systemd units for multi-repository WAL archiving
  sutazai.platform.files:
    files:
      - {path: "{{ __patroni_fill_unit }}.path", state: absent}
      - {path: "{{ __patroni_fill_unit }}.service", state: absent}
      - {path: "{{ __patroni_archive }}", state: absent}
  when: not __patroni_archives_apart
