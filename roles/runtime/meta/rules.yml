---
rules:
  - holds: "{{ runtime_artifact_sha256 is match('^((sha256:)?[0-9a-fA-F]{64})?$') }}"
    otherwise: >-
      runtime_artifact_sha256 must be the SHA-256 checksum of {{ runtime_artifact_file }} (64 hexadecimal digits), but is {{ runtime_artifact_sha256 }}.
      Correct it, or leave it empty so that the role builds the archive.
  - holds: "{{ runtime_artifact_sha256 | length > 0 or not runtime_artifact_url }}"
    otherwise: >-
      runtime_artifact_url requires runtime_artifact_sha256. Set the checksum of {{ runtime_artifact_file }}, or unset the URL so that the role builds the
      archive.
  - holds: "{{ runtime_artifact_sha256 | length > 0 or runtime_version == __runtime_source_version }}"
    otherwise: >-
      runtime_version must be {{ __runtime_source_version }} when the runtime is built from the collection's source, but is {{ runtime_version }}. Unset it,
      or provide an archive and set runtime_artifact_sha256.
  - holds: "{{ runtime_keep_versions | int >= 1 }}"
    otherwise: runtime_keep_versions must be at least 1, but is {{ runtime_keep_versions }}.
  - holds: >-
      {{ ansible_facts['architecture'] | default('x86_64') == 'x86_64' or runtime_artifact_sha256 | length > 0 and '-amd64' not in runtime_artifact_file
      }}
    needs: facts
    otherwise: >-
      runtime_artifact_file must be an archive for this host's architecture, {{ ansible_facts['architecture'] | default('unknown') }}. The collection
      builds only for x86_64. Provide your own archive and set runtime_artifact_sha256.
