---
chroma_version: 1.5.9
chroma_artifact_file: "chromadb-{{ chroma_version }}-cp39-abi3-manylinux_2_17_{{ __chroma_architecture }}.manylinux2014_{{ __chroma_architecture }}.whl"
chroma_artifact_url: "{{ __chroma_artifacts[chroma_artifact_file].url | default('') }}"
chroma_artifact_sha256: "{{ __chroma_artifacts[chroma_artifact_file].sha256 | default('') }}"
chroma_address: "{{ platform_address }}"
chroma_port: 8020
chroma_client_groups: [agents]
chroma_answer_seconds: 60
chroma_request_maximum_bytes: 41943040
chroma_memory_max_percent: "{{ 'chroma' | sutazai.platform.memory_percent }}"
chroma_cached_indexes: 0
chroma_data_directory: /var/lib/chroma
chroma_accept_data_loss: false
chroma_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
chroma_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
chroma_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
chroma_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
chroma_service: chroma
chroma_wait_seconds: 60
chroma_backup_schedule: daily
chroma_backup_random_delay_seconds: 3600
chroma_backup_keep: 7
chroma_backup_fetch_directory: ""
chroma_backup_max_age_hours: 26
chroma_restore_from: ""
chroma_restore_replace_data: false
