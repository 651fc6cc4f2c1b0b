---
- name: Create the log shipper's user and state directory, and check whether rsyslog is installed
  sutazai.platform.files:
    user: {name: "{{ __log_shipper_name }}", home: /nonexistent}
    files: [{path: "/var/lib/{{ __log_shipper_name }}", state: directory, owner: "{{ __log_shipper_name }}", mode: "0700"}]
    look_for: [/usr/sbin/rsyslogd]
  register: __log_shipper_state

# The default instance would copy the whole journal to /var/log.
- name: Prevent the default rsyslog service from starting on a host that had none
  sutazai.platform.files:
    files:
      - {path: "{{ __log_shipper_default_drop_in | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __log_shipper_default_drop_in }}", content: "{{ __log_shipper_default_settings }}"}
      # The socket would fail if it started without its service.
      - {path: "{{ __log_shipper_socket_drop_in | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __log_shipper_socket_drop_in }}", content: "{{ __log_shipper_default_settings }}"}
  when: __log_shipper_state.found_paths | length == 0

- name: Install the rsyslog packages
  sutazai.platform.packages:
    name: [rsyslog, rsyslog-elasticsearch]
