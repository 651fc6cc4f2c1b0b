---
rules:
  - holds: "{{ ollama_artifact_sha256 is match('^((sha256:)?[0-9a-fA-F]{64})?$') }}"
    otherwise: >-
      ollama_artifact_sha256 must be the SHA-256 checksum of {{ ollama_artifact_file }} (64 hexadecimal digits), but is {{ ollama_artifact_sha256 }}.
      Correct it, or leave it empty to use the publisher's checksum.
  - holds: "{{ ollama_models | length > 0 }}"
    otherwise: ollama_models must not be empty. List at least one model.
  - holds: "{{ ollama_models | map(attribute='name') | reject('match', '^[a-z0-9][a-z0-9._-]*(:[a-z0-9._-]+)?$') | length == 0 }}"
    otherwise: >-
      ollama_models must have names of lower-case letters, digits, dots, underscores and hyphens, with an optional :tag. Invalid:
      {{ ollama_models | map(attribute='name') | reject('match', '^[a-z0-9][a-z0-9._-]*(:[a-z0-9._-]+)?$') | join(', ') }}
  - holds: "{{ ollama_models | map(attribute='name') | unique | length == ollama_models | length }}"
    otherwise: ollama_models must have unique names, but has {{ ollama_models | map(attribute='name') | join(', ') }}. Remove the duplicate.
  - holds: "{{ ollama_models | rejectattr('files', 'defined') | rejectattr('file', 'defined') | map(attribute='name') | length == 0 }}"
    otherwise: >-
      ollama_models must set either file and sha256 (GGUF) or files (from a model hub) for each model. Missing for:
      {{ ollama_models | rejectattr('files', 'defined') | rejectattr('file', 'defined') | map(attribute='name') | join(', ') }}
  - holds: "{{ __ollama_files | rejectattr('sha256', 'match', '^(sha256:)?[0-9a-fA-F]{64}$') | map(attribute='name') | length == 0 }}"
    otherwise: >-
      ollama_models must have a SHA-256 checksum of 64 hexadecimal digits for each file. Invalid:
      {{ __ollama_files | rejectattr('sha256', 'match', '^(sha256:)?[0-9a-fA-F]{64}$') | map(attribute='name') | join(', ') }}
  - holds: "{{ ollama_parallel | int(-1) >= 0 }}"
    otherwise: ollama_parallel must be 0 (automatic) or a positive number, but is {{ ollama_parallel }}.
  - holds: "{{ ollama_parallel_maximum | int >= 0 }}"
    otherwise: ollama_parallel_maximum must be at least 0, but is {{ ollama_parallel_maximum }}.
  - holds: "{{ 1 <= ollama_memory_percent | int <= 100 }}"
    otherwise: ollama_memory_percent must be from 1 to 100, but is {{ ollama_memory_percent }}.
  - holds: "{{ 1 <= ollama_memory_max_percent | int <= 100 }}"
    otherwise: ollama_memory_max_percent must be from 1 to 100, but is {{ ollama_memory_max_percent }}.
  - holds: "{{ ollama_environment | reject('match', '^[A-Za-z_][A-Za-z0-9_]*$') | length == 0 }}"
    otherwise: ollama_environment must have names of letters, digits and underscores, but has {{ ollama_environment | join(', ') }}.
  - holds: "{{ ollama_environment | select('in', __ollama_managed_environment) | length == 0 }}"
    otherwise: ollama_environment must not contain {{ ollama_environment | select('in', __ollama_managed_environment) | join(', ') }}, which the role sets.
  - holds: "{{ ollama_queue_maximum | int >= 0 }}"
    otherwise: ollama_queue_maximum must be at least 0, but is {{ ollama_queue_maximum }}.
  - holds: "{{ ollama_context_length | int >= 256 }}"
    otherwise: ollama_context_length must be at least 256, but is {{ ollama_context_length }}.
  - holds: "{{ ollama_data_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      ollama_data_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ ollama_data_directory }}.
