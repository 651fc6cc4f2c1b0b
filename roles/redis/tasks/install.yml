---
# The package starts its daemon with an open configuration. The drop-in is there before the package, and lets nothing start that
# has no ACL file yet, which is the last file this role writes.
- name: Install Redis with its systemd drop-ins
  sutazai.platform.packages:
    name: "{{ __redis_packages + (__redis_sentinel_packages if redis_mode == 'sentinel' else []) }}"
    files: "{{ __redis_drop_in + (__redis_sentinel_drop_in if redis_mode == 'sentinel' else []) }}"
  vars:
    __redis_drop_in:
      - {path: "/etc/systemd/system/{{ __redis_unit }}.service.d", state: directory, mode: "0755"}
      - path: "/etc/systemd/system/{{ __redis_unit }}.service.d/sutazai.conf"
        content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"
    __redis_sentinel_drop_in:
      - {path: "/etc/systemd/system/{{ __redis_sentinel_unit }}.service.d", state: directory, mode: "0755"}
      - path: "/etc/systemd/system/{{ __redis_sentinel_unit }}.service.d/sutazai.conf"
        content: "{{ lookup('sutazai.platform.template', 'sentinel-unit.conf.j2') }}"
