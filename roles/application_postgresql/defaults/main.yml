---
application_postgresql_applications: "{{ query('sutazai.platform.applications', 'stores') }}"
application_postgresql_max_connections: "{{ platform_postgresql_max_connections | default(200) | int // 2 }}"
application_postgresql_reserved_connections: "{{ platform_postgresql_max_connections | default(200) }}"
application_postgresql_leader_name: postgresql-rw.service.consul
application_postgresql_server_port: "{{ platform_postgresql_port | default(5432) }}"
application_postgresql_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
application_postgresql_tls_reload_directory: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
application_postgresql_health_timeout_seconds: 60
application_postgresql_members: "{{ groups['postgresql'] | default([]) + groups['postgresql_removed'] | default([]) }}"
application_postgresql_patroni_port: "{{ platform_patroni_port | default(8008) }}"
application_postgresql_superuser: "{{ platform_postgresql_superuser | default('postgres') }}"
