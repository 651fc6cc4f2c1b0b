---
__log_shipper_name: sutazai-log-shipper
__log_shipper_unit: "/etc/systemd/system/{{ __log_shipper_name }}.service"
__log_shipper_settings_file: /etc/sutazai/log-shipper.conf
__log_shipper_statistics_file: "/run/{{ __log_shipper_name }}/statistics.json"
__log_shipper_default_drop_in: /etc/systemd/system/rsyslog.service.d/sutazai.conf
__log_shipper_socket_drop_in: /etc/systemd/system/syslog.socket.d/sutazai.conf
__log_shipper_default_settings: |
  # The role log_shipper installed rsyslog for a separate instance. To use the default instance too, delete the file below.
  [Unit]
  ConditionPathExists=!{{ __log_shipper_default_drop_in }}
__log_shipper_files:
  - {path: /etc/sutazai/metrics.d, state: directory, mode: "0755"}
  - path: /etc/sutazai/metrics.d/log-shipper.json
    content: "{{ {'kind': 'log_shipper', 'group': 'all', 'file': __log_shipper_statistics_file} | to_json }}"
    state: "{{ 'file' if log_shipper_metrics | bool else 'absent' }}"
  - path: "{{ __log_shipper_settings_file }}"
    content: "{{ lookup('sutazai.platform.template', 'rsyslog.conf.j2') }}"
    validate: /usr/sbin/rsyslogd -N1 -f %s
  - {path: "{{ __log_shipper_unit }}", content: "{{ lookup('sutazai.platform.template', 'log-shipper.service.j2') }}"}
