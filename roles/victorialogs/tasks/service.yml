---
- name: Start and enable VictoriaLogs
  sutazai.platform.clustered_service:
    name: victorialogs
    restart_paths: ["{{ __victorialogs_binary }}", "{{ __victorialogs_unit }}"]
  register: __victorialogs_service

- name: Restart VictoriaLogs if the configuration has changed
  sutazai.platform.clustered_service:
    name: victorialogs
    state: restarted
  throttle: 1 # so that another instance keeps serving
  when: __victorialogs_service.restart_needed

- name: Set up the authenticating proxy for VictoriaLogs
  ansible.builtin.include_role:
    name: sutazai.platform.guard
  vars:
    guard_name: victorialogs
    guard_address: "{{ victorialogs_address }}"
    guard_port: "{{ victorialogs_port }}"
    guard_tls_ca_file: "{{ victorialogs_tls_ca_file }}"
    guard_users: [{name: "{{ victorialogs_user }}", password: "{{ victorialogs_password }}"}]
    # rsyslog can set no header, and discards a batch that gets an HTTP error.
    guard_headers: {VL-Stream-Fields: "host,unit,application,service"}
    guard_close_on_error: true
    guard_rules:
      - {path: /insert/elasticsearch/, port: "{{ __victorialogs_local_port }}", hosts: true}
      - {path: /metrics, port: "{{ __victorialogs_local_port }}", hosts: true}
      - {path: /select/, port: "{{ __victorialogs_local_port }}", users: ["{{ victorialogs_user }}"]}
      - {path: /, exact: true, port: "{{ __victorialogs_local_port }}", users: ["{{ victorialogs_user }}"]}
