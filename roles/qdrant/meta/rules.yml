---
rules:
  - holds: "{{ qdrant_artifact_sha256 is match('^((sha256:)?[0-9a-fA-F]{64})?$') }}"
    otherwise: >-
      qdrant_artifact_sha256 must be the SHA-256 checksum of {{ qdrant_artifact_file }} (64 hexadecimal digits), but is {{ qdrant_artifact_sha256 }}.
      Correct it, or leave it empty to use the publisher's checksum.
  - holds: "{{ qdrant_password | length >= 16 }}"
    otherwise: qdrant_password must have at least 16 characters. Set a longer password.
  - holds: "{{ qdrant_alternate_password | length == 0 or qdrant_alternate_password | length >= 16 }}"
    otherwise: qdrant_alternate_password must be empty or have at least 16 characters. Set a longer password.
  - holds: "{{ qdrant_members | length != 2 }}"
    otherwise: >-
      qdrant_members must have one host or at least three, but is {{ qdrant_members | join(', ') }}. Two nodes lose quorum if either fails. Add or
      remove a host in the group qdrant.
  - holds: "{{ qdrant_founder in qdrant_members }}"
    otherwise: qdrant_founder must be one of qdrant_members ({{ qdrant_members | join(', ') }}), but is {{ qdrant_founder }}.
  - holds: "{{ 0 < qdrant_replicas | int <= qdrant_members | length }}"
    otherwise: qdrant_replicas must be between 1 and the number of nodes ({{ qdrant_members | length }}), but is {{ qdrant_replicas }}.
  - holds: "{{ 1 <= qdrant_write_consistency_factor | int <= [qdrant_replicas | int, 1] | max }}"
    otherwise: >-
      qdrant_write_consistency_factor must be between 1 and the number of replicas ({{ qdrant_replicas }}), but is {{ qdrant_write_consistency_factor }}.
  - holds: "{{ 1 <= qdrant_memory_max_percent | int <= 100 }}"
    otherwise: qdrant_memory_max_percent must be between 1 and 100, but is {{ qdrant_memory_max_percent }}.
  - holds: "{{ qdrant_data_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      qdrant_data_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ qdrant_data_directory }}.
