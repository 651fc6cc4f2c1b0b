---
llama_server_version: b9222
llama_server_artifact_file: "llama-{{ llama_server_version }}-bin-ubuntu-{{ __llama_server_architecture }}.tar.gz"
llama_server_artifact_url: "https://github.com/ggml-org/llama.cpp/releases/download/{{ llama_server_version }}/{{ llama_server_artifact_file }}"
llama_server_artifact_member: "llama-{{ llama_server_version }}/llama-server"
llama_server_model_artifact_url: ""
llama_server_model_artifact_file: "{{ llama_server_model_artifact_url | split('?') | first | basename }}"
llama_server_chat_template_file: ""
llama_server_slots: 4
llama_server_context_length: 4096
llama_server_threads: 0
llama_server_prompt_cache_mb: 1024
llama_server_memory_max_percent: "{{ [100 - (group_names | default([]) | sutazai.platform.stores_memory_percent), 1] | max }}"
llama_server_extra_arguments: []
llama_server_address: "{{ platform_address }}"
llama_server_port: 11437
llama_server_client_groups: [agents]
llama_server_queue_maximum: 100
llama_server_queue_seconds: "{{ platform_model_deadline_seconds | default(900) | int }}"
llama_server_response_seconds: "{{ platform_model_deadline_seconds | default(900) | int }}"
llama_server_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
llama_server_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
llama_server_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
llama_server_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
llama_server_wait_seconds: 120
