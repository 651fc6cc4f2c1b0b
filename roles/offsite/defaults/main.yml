---
offsite_bucket: "{{ platform_backup_bucket | default('') }}"
offsite_region: us-east-1
offsite_ca_file: ""
offsite_interval_seconds: 300
offsite_keep_hourly: 48
offsite_keep_daily: 30
offsite_max_age_hours: 36
offsite_take_over: ""
offsite_drill_schedule: "Sun *-*-* 04:00"
offsite_drill_max_age_hours: 192
offsite_drill_directory: /var/lib/sutazai-drill
offsite_drill_timeout_seconds: 14400
offsite_postgresql_repository_hosts: "{{ groups['backup'] | default([]) if groups['postgresql'] | default([]) else [] }}"
offsite_postgresql_repository_directory: /var/lib/pgbackrest
offsite_postgresql_stanza: "{{ platform_postgresql_scope | default('postgresql') }}"
offsite_postgresql_superuser: "{{ platform_postgresql_superuser | default('postgres') }}"
offsite_postgresql_passphrase: ""
offsite_postgresql_packages: []
offsite_controller_password: ""
offsite_state_directory: "{{ platform_state_directory | default('') }}"
offsite_controller_paths: []
offsite_controller_command: upload
offsite_controller_target: "{{ offsite_state_directory }}"
offsite_stores: [consul, rabbitmq, redis, postgresql, chroma, neo4j, applications]
offsite_fetch_until: ""
offsite_fetch_skip: ""
offsite_fetch_application: ""
offsite_fetch_stage: false
offsite_consul_token: "{{ platform_consul_management_token | default('') }}"
