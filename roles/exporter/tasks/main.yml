---
# The drop-in before the package, which would start it open to everybody.
- name: Write the exporter's systemd drop-in
  sutazai.platform.files:
    files:
      - {path: "{{ __exporter_drop_in | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __exporter_drop_in }}"
        content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"

- name: Install the exporter package
  sutazai.platform.packages:
    name: ["{{ __exporter_program.package }}"]

- name: Configure the exporter to require client certificates
  sutazai.platform.files:
    files: "{{ __exporter_files }}"
  no_log: "{{ exporter_password | length > 0 or exporter_modules | length > 0 }}"

- name: Collect the metrics of backups, PgBouncer and the log shipper
  when: exporter_of == 'host'
  block:
    - name: Install the host metrics script and its timer
      sutazai.platform.files:
        files: "{{ __exporter_script_files }}"

    - name: Start the host metrics timer
      sutazai.platform.clustered_service:
        name: sutazai-host-metrics.timer

- name: Start and enable the exporter
  sutazai.platform.clustered_service:
    name: "{{ __exporter_unit }}"
    restart_paths: "{{ ['/usr/bin/' ~ __exporter_program.package, __exporter_drop_in] + __exporter_files | map(attribute='path') }}"
  register: __exporter_service

- name: Restart the exporter if the configuration has changed
  sutazai.platform.clustered_service:
    name: "{{ __exporter_unit }}"
    state: restarted
  when: __exporter_service.restart_needed
