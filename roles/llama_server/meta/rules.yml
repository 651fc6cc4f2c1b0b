---
rules:
  - holds: "{{ llama_server_artifact_sha256 is match('^(sha256:)?[0-9a-fA-F]{64}$') }}"
    otherwise: >-
      llama_server_artifact_sha256 must be the SHA-256 checksum of {{ llama_server_artifact_file }} (64 hexadecimal digits), but is
      '{{ llama_server_artifact_sha256 }}'. Copy it from the release page.
  - holds: "{{ llama_server_model_artifact_sha256 is match('^(sha256:)?[0-9a-fA-F]{64}$') }}"
    otherwise: >-
      llama_server_model_artifact_sha256 must be the SHA-256 checksum of the GGUF file (64 hexadecimal digits), but is
      '{{ llama_server_model_artifact_sha256 }}'.
  - holds: "{{ llama_server_model_artifact_file | length > 0 }}"
    otherwise: llama_server_model_artifact_file must not be empty. Set it or llama_server_model_artifact_url.
  - holds: "{{ llama_server_model is match('^[A-Za-z0-9][A-Za-z0-9._:/-]*$') }}"
    otherwise: llama_server_model must contain only letters, digits, dots, underscores, colons, slashes and hyphens, but is '{{ llama_server_model }}'.
  - holds: "{{ llama_server_slots | int >= 1 }}"
    otherwise: llama_server_slots must be at least 1, but is {{ llama_server_slots }}.
  - holds: "{{ llama_server_context_length | int >= 256 }}"
    otherwise: llama_server_context_length must be at least 256, but is {{ llama_server_context_length }}.
  - holds: "{{ llama_server_threads | int >= 0 }}"
    otherwise: llama_server_threads must be at least 0, but is {{ llama_server_threads }}.
  - holds: "{{ llama_server_prompt_cache_mb | int >= 0 }}"
    otherwise: llama_server_prompt_cache_mb must be at least 0, but is {{ llama_server_prompt_cache_mb }}.
  - holds: "{{ 1 <= llama_server_memory_max_percent | int <= 100 }}"
    otherwise: llama_server_memory_max_percent must be from 1 to 100, but is {{ llama_server_memory_max_percent }}.
  - holds: "{{ llama_server_queue_maximum | int >= 0 }}"
    otherwise: llama_server_queue_maximum must be at least 0, but is {{ llama_server_queue_maximum }}.
