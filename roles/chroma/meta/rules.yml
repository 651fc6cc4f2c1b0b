---
rules:
  - holds: "{{ chroma_artifact_sha256 is match('^(sha256:)?[0-9a-fA-F]{64}$') }}"
    otherwise: >-
      chroma_artifact_sha256 must be the SHA-256 checksum of {{ chroma_artifact_file }}, but is {{ chroma_artifact_sha256 or 'empty' }}. Copy the
      checksum from PyPI.
  - holds: "{{ chroma_port | int != __chroma_local_port }}"
    otherwise: chroma_port must not be {{ __chroma_local_port }}, which Chroma uses on 127.0.0.1. Choose another port.
  - holds: "{{ 1 <= chroma_memory_max_percent | int <= 100 }}"
    otherwise: chroma_memory_max_percent must be between 1 and 100, but is {{ chroma_memory_max_percent }}.
  # A smaller cache could evict an index that a request still uses.
  - holds: "{{ chroma_cached_indexes | int == 0 or chroma_cached_indexes | int >= 256 }}"
    otherwise: chroma_cached_indexes must be 0 or at least 256, but is {{ chroma_cached_indexes }}.
  - holds: "{{ chroma_data_directory is match('^/[^ ]+$') }}"
    otherwise: chroma_data_directory must be an absolute path without spaces, but is {{ chroma_data_directory }}.
  - holds: "{{ chroma_data_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      chroma_data_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ chroma_data_directory }}.
