---
guard_users: []
guard_headers: {}
guard_close_on_error: false
guard_settings: ""
guard_settings_secret: false
guard_extra_files: []
guard_address: "{{ platform_address }}"
guard_connections_maximum: 2000
guard_answer_seconds: 60
guard_stop_seconds: 0
guard_parallel: 1
guard_queue_maximum: 100
guard_queue_seconds: 60
guard_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
guard_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
guard_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
guard_tls_reload_directory: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
