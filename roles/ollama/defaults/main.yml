---
ollama_version: 0.24.0
ollama_artifact_file: "ollama-linux-{{ __ollama_architecture }}.tar.zst"
ollama_artifact_url: "https://github.com/ollama/ollama/releases/download/v{{ ollama_version }}/{{ ollama_artifact_file }}"
ollama_artifact_member: bin/ollama
ollama_artifact_sha256: "{{ __ollama_checksums[ollama_version ~ '/' ~ ollama_artifact_file] | default('') }}"
ollama_rocm: false
ollama_rocm_artifact_file: ollama-linux-amd64-rocm.tar.zst
ollama_rocm_artifact_url: "https://github.com/ollama/ollama/releases/download/v{{ ollama_version }}/{{ ollama_rocm_artifact_file }}"
ollama_rocm_artifact_member: lib/ollama/rocm/libggml-hip.so
ollama_rocm_artifact_sha256: ""
ollama_allow_cpu: false
ollama_environment: {}
ollama_address: "{{ platform_address }}"
ollama_port: 11435
ollama_client_groups: [agents]
ollama_parallel: 0
ollama_parallel_maximum: 0
ollama_memory_percent: "{{ 'ollama' | sutazai.platform.memory_percent(alone_percent=80) }}"
ollama_memory_max_percent: "{{ [100 - (group_names | default([]) | sutazai.platform.stores_memory_percent), [ollama_memory_percent | int, 100] | min] | max }}"
ollama_queue_maximum: 100
ollama_queue_seconds: "{{ platform_model_deadline_seconds | default(900) | int }}"
ollama_answer_seconds: "{{ platform_model_deadline_seconds | default(900) | int }}"
ollama_context_length: 4096
ollama_data_directory: /var/lib/ollama
ollama_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
ollama_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
ollama_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
ollama_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
ollama_service: ollama
ollama_wait_seconds: 120
