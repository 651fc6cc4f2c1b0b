---
# Without the drop-in, the package would start Prometheus with no authentication.
- name: Install the Prometheus package and its systemd drop-in
  sutazai.platform.packages:
    name: [prometheus]
    files:
      - {path: "{{ __prometheus_drop_in | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __prometheus_drop_in }}"
        content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"
