---
rules:
  - holds: "{{ otel_collector_version is version('0.165', '>=') }}"
    otherwise: otel_collector_version must be 0.165 or later, but is {{ otel_collector_version }}.
  - holds: "{{ otel_collector_artifact_sha256 is match('^((sha256:)?[0-9a-fA-F]{64})?$') }}"
    otherwise: >-
      otel_collector_artifact_sha256 must be the SHA-256 checksum of {{ otel_collector_artifact_file }} (64 hexadecimal digits), but is
      {{ otel_collector_artifact_sha256 }}. Correct it, or leave it empty to use the publisher's checksum.
  - holds: "{{ otel_collector_user is match('^[A-Za-z0-9_.-]+$') }}"
    otherwise: otel_collector_user must consist of letters, digits, dots, underscores and hyphens, but is {{ otel_collector_user or 'empty' }}.
  - holds: "{{ otel_collector_password | length >= 16 }}"
    otherwise: otel_collector_password must have at least 16 characters. Set a longer password.
  - holds: "{{ otel_collector_destinations | length > 0 }}"
    otherwise: otel_collector_destinations must not be empty. Add hosts to the group tracing.
  - holds: "{{ otel_collector_destinations | reject('match', '^https://') | length == 0 }}"
    otherwise: >-
      otel_collector_destinations must contain only https:// URLs. Invalid:
      {{ otel_collector_destinations | reject('match', '^https://') | join(', ') }}
  - holds: "{{ otel_collector_queue_bytes | int >= 1048576 }}"
    otherwise: otel_collector_queue_bytes must be at least 1048576, but is {{ otel_collector_queue_bytes }}.
  - holds: "{{ otel_collector_memory_bytes | int >= 67108864 }}"
    otherwise: otel_collector_memory_bytes must be at least 67108864, but is {{ otel_collector_memory_bytes }}.
  - holds: "{{ otel_collector_data_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      otel_collector_data_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ otel_collector_data_directory }}.
