---
qdrant_version: 1.19.2
qdrant_artifact_file: "qdrant-{{ __qdrant_architecture }}-unknown-linux-musl.tar.gz"
qdrant_artifact_url: "https://github.com/qdrant/qdrant/releases/download/v{{ qdrant_version }}/{{ qdrant_artifact_file }}"
qdrant_artifact_sha256: ""
qdrant_members: "{{ groups['qdrant'] }}"
qdrant_founder: "{{ qdrant_members | first }}"
qdrant_replace_member: ""
qdrant_address: "{{ platform_address }}"
qdrant_port: 6333
qdrant_grpc_port: 6334
qdrant_cluster_port: 6335
qdrant_alternate_password: ""
qdrant_replicas: "{{ [2, qdrant_members | length] | min }}"
qdrant_write_consistency_factor: 1
qdrant_internal_login: true
qdrant_memory_max_percent: "{{ 'qdrant' | sutazai.platform.memory_percent }}"
qdrant_data_directory: /var/lib/qdrant
qdrant_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
qdrant_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
qdrant_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
qdrant_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
qdrant_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
qdrant_service: qdrant
qdrant_wait_seconds: 120
qdrant_transfer_seconds: 3600
