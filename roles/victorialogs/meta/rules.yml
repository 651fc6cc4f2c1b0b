---
rules:
  - holds: "{{ victorialogs_artifact_sha256 is match('^((sha256:)?[0-9a-fA-F]{64})?$') }}"
    otherwise: >-
      victorialogs_artifact_sha256 must be the SHA-256 checksum of {{ victorialogs_artifact_file }} (64 hexadecimal digits), but is
      {{ victorialogs_artifact_sha256 }}. Correct it, or leave it empty to use the publisher's checksum.
  - holds: "{{ victorialogs_user is match('^[A-Za-z0-9_.-]+$') }}"
    otherwise: victorialogs_user must consist of letters, digits, dots, underscores and hyphens, but is {{ victorialogs_user or 'empty' }}.
  - holds: "{{ victorialogs_password | length >= 16 }}"
    otherwise: victorialogs_password must have at least 16 characters. Set a longer password.
  - holds: "{{ victorialogs_retention_days | int >= 1 }}"
    otherwise: victorialogs_retention_days must be at least 1, but is {{ victorialogs_retention_days }}.
  - holds: "{{ victorialogs_retention_max_bytes | int >= 1048576 }}"
    otherwise: victorialogs_retention_max_bytes must be at least 1048576, but is {{ victorialogs_retention_max_bytes }}.
  - holds: "{{ victorialogs_cache_bytes | int >= 67108864 }}"
    otherwise: victorialogs_cache_bytes must be at least 67108864, but is {{ victorialogs_cache_bytes }}.
  - holds: "{{ victorialogs_data_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      victorialogs_data_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ victorialogs_data_directory }}.
  - holds: "{{ 0 <= victorialogs_retention_max_disk_percent | int(-1) <= 80 }}"
    otherwise: victorialogs_retention_max_disk_percent must be between 0 and 80, but is {{ victorialogs_retention_max_disk_percent }}.
