---
- name: Start or restart the log shipper
  sutazai.platform.clustered_service:
    name: "{{ __log_shipper_name }}"
    restart_paths: [/usr/sbin/rsyslogd, "{{ __log_shipper_unit }}", "{{ __log_shipper_settings_file }}"]
    on_stale: restart
