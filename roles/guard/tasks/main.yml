---
- name: Validate the authenticating proxy's settings
  sutazai.platform.check_rules: {role: guard}

- name: Install HAProxy, whose default unit starts only on load balancers
  sutazai.platform.packages:
    name: [haproxy]
    files:
      - {path: "{{ __guard_debians_drop_ins }}", state: directory, mode: "0755"}
      - {path: "{{ __guard_debians_drop_ins }}/guard.conf", content: "{{ __guard_debians_settings }}"}

# A separate task, because no_log would hide why the unit failed.
- name: Write the authenticating proxy's configuration that contains secrets
  sutazai.platform.files:
    files: "{{ __guard_all_files }}"
  no_log: true
  when: guard_settings_secret | bool

- name: Configure and start the authenticating proxy
  sutazai.platform.clustered_service:
    name: "{{ __guard_unit }}"
    files: "{{ [] if guard_settings_secret | bool else __guard_all_files }}"
    restart_paths: ["{{ __guard_unit_file }}"]
    reload_paths: ["{{ __guard_settings_file }}", "{{ guard_tls_ca_file }}", "{{ guard_tls_cert_file }}"]
  register: __guard_service

- name: Restart the authenticating proxy if its systemd unit changed
  sutazai.platform.clustered_service:
    name: "{{ __guard_unit }}"
    state: restarted
  throttle: 1 # so that the other hosts keep serving
  when: __guard_service.restart_needed
