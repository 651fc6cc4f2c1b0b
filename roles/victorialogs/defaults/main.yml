---
victorialogs_version: 1.52.0
victorialogs_artifact_file: "victoria-logs-linux-{{ __victorialogs_architecture }}-v{{ victorialogs_version }}.tar.gz"
victorialogs_artifact_url: "{{ __victorialogs_release_url }}/{{ victorialogs_artifact_file }}"
victorialogs_artifact_sha256: "{{ __victorialogs_checksums[victorialogs_artifact_file] | default('') }}"
victorialogs_address: "{{ platform_address }}"
victorialogs_port: 9428
victorialogs_user: operator
victorialogs_retention_days: 30
victorialogs_retention_max_disk_percent: 0
victorialogs_retention_max_bytes: 5368709120
victorialogs_free_disk_bytes: 1073741824
victorialogs_cache_bytes: 134217728
victorialogs_data_directory: /var/lib/victorialogs
victorialogs_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
victorialogs_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
victorialogs_service: victorialogs
victorialogs_wait_seconds: 60
