---
# The drop-in is written before the package, which would start keepalived without a configuration.
- name: Install keepalived with its systemd drop-in
  sutazai.platform.packages:
    name: [keepalived]
    files:
      - {path: "{{ __keepalived_drop_in | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __keepalived_drop_in }}"
        content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"
