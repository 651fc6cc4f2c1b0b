---
application_backups_hosts: "{{ groups['backup'] | default([]) }}"
application_backups_port: 8433
application_backups_directory: /var/lib/sutazai-application-backups
application_backups_reserve_bytes: 0
application_backups_service_seconds: 600
application_backups_postgresql_port: "{{ platform_postgresql_port | default(5432) }}"
application_backups_postgresql_superuser: "{{ platform_postgresql_superuser | default('postgres') }}"
application_backups_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
application_backups_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
application_backups_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
application_backups_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
application_backups_application: ""
application_backups_restore_from: ""
application_backups_restore_without: ""
application_backups_restore_host: ""
application_backups_restore_replace_data: false
application_backups_restore_accept_data_loss: false
