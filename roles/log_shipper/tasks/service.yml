---
- name: Start and enable the log shipper
  sutazai.platform.clustered_service:
    name: "{{ __log_shipper_name }}"
    restart_paths: [/usr/sbin/rsyslogd, "{{ __log_shipper_unit }}", "{{ __log_shipper_settings_file }}"]
  register: __log_shipper_service

- name: Restart the log shipper if the configuration has changed
  sutazai.platform.clustered_service:
    name: "{{ __log_shipper_name }}"
    state: restarted
  when: __log_shipper_service.restart_needed
