---
rules:
  - holds: "{{ jaeger_version is version('2.12', '>=') }}"
    otherwise: jaeger_version must be 2.12 or later, but is {{ jaeger_version }}.
  - holds: "{{ jaeger_artifact_sha256 is match('^((sha256:)?[0-9a-fA-F]{64})?$') }}"
    otherwise: >-
      jaeger_artifact_sha256 must be the SHA-256 checksum of {{ jaeger_artifact_file }} (64 hexadecimal digits), but is {{ jaeger_artifact_sha256 }}.
      Correct it, or leave it empty to use the publisher's checksum.
  - holds: "{{ jaeger_user is match('^[A-Za-z0-9_.-]+$') }}"
    otherwise: jaeger_user must consist of letters, digits, dots, underscores and hyphens, but is {{ jaeger_user or 'empty' }}.
  - holds: "{{ jaeger_password | length >= 16 }}"
    otherwise: jaeger_password must have at least 16 characters. Set a longer password.
  - holds: "{{ jaeger_retention_hours | int >= 1 }}"
    otherwise: jaeger_retention_hours must be at least 1, but is {{ jaeger_retention_hours }}.
  - holds: "{{ jaeger_memory_bytes | int >= 134217728 }}"
    otherwise: jaeger_memory_bytes must be at least 134217728, but is {{ jaeger_memory_bytes }}.
  - holds: "{{ not jaeger_page_directory or (jaeger_page_directory ~ '/index.html') is file }}"
    otherwise: >-
      jaeger_page_directory must contain index.html on the controller, but is {{ jaeger_page_directory }}. Correct the path, or leave it empty to use
      Jaeger's own UI.
  - holds: "{{ jaeger_data_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      jaeger_data_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ jaeger_data_directory }}.
