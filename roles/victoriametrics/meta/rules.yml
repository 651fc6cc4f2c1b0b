---
vars:
  __victoriametrics_disk_bytes: "{{ ansible_facts['mounts'] | default([]) | sutazai.platform.file_system_bytes(victoriametrics_data_directory) }}"
rules:
  - holds: "{{ victoriametrics_artifact_sha256 is match('^((sha256:)?[0-9a-fA-F]{64})?$') }}"
    otherwise: >-
      victoriametrics_artifact_sha256 must be the SHA-256 checksum of {{ victoriametrics_artifact_file }} (64 hexadecimal digits), but is
      {{ victoriametrics_artifact_sha256 }}. Correct it, or leave it empty to use the publisher's checksum.
  - holds: "{{ victoriametrics_user is match('^[A-Za-z0-9_.-]+$') }}"
    otherwise: victoriametrics_user must consist of letters, digits, dots, underscores and hyphens, but is {{ victoriametrics_user or 'empty' }}.
  - holds: "{{ victoriametrics_password | length >= 16 }}"
    otherwise: victoriametrics_password must have at least 16 characters. Set a longer password.
  - holds: "{{ victoriametrics_retention_days | int >= 1 }}"
    otherwise: victoriametrics_retention_days must be at least 1, but is {{ victoriametrics_retention_days }}.
  - holds: "{{ victoriametrics_cache_bytes | int >= 67108864 }}"
    otherwise: victoriametrics_cache_bytes must be at least 67108864, but is {{ victoriametrics_cache_bytes }}.
  - holds: "{{ __victoriametrics_disk_bytes | int == 0 or __victoriametrics_needed_bytes | int <= __victoriametrics_disk_bytes | int }}"
    needs: facts
    otherwise: >-
      victoriametrics_retention_days ({{ victoriametrics_retention_days }}) needs about
      {{ (__victoriametrics_needed_bytes | int / 1073741824) | round(1) }} GiB for {{ groups['all'] | length }} hosts, but the file system of
      {{ victoriametrics_data_directory }} has {{ (__victoriametrics_disk_bytes | int / 1073741824) | round(1) }} GiB. Shorten the retention, or use a
      larger disk.
  - holds: "{{ victoriametrics_data_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      victoriametrics_data_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ victoriametrics_data_directory }}.
