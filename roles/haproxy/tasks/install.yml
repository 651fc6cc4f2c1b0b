---
# The drop-in is written before the package, which starts HAProxy.
- name: Install HAProxy with its systemd drop-in and state file
  sutazai.platform.packages:
    name: [haproxy]
    files:
      - {path: "{{ __haproxy_drop_in | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __haproxy_tmpfiles }}"
        content: "f {{ haproxy_state_file }} 0644 root root - 1"
      - path: "{{ __haproxy_drop_in }}"
        content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"
