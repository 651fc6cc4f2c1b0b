---
# Without the drop-in, the package would start Alertmanager with no authentication.
- name: Install the Alertmanager package and its systemd drop-in
  sutazai.platform.packages:
    name: [prometheus-alertmanager]
    files:
      - {path: "{{ __alertmanager_drop_in | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __alertmanager_drop_in }}"
        content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"
