---
application_redis_applications: "{{ query('sutazai.platform.applications', 'stores') }}"
application_redis_members: "{{ groups['application_redis'] }}"
application_redis_maxmemory_bytes: 268435456
application_redis_accept_low_maxmemory: false
application_redis_down_after_seconds: 5
application_redis_timeout_seconds: 120
application_redis_verify_wait_seconds: 30
application_redis_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
application_redis_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
application_redis_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
application_redis_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
application_redis_tls_reload_directory: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
