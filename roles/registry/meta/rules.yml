---
rules:
  - holds: "{{ registry_user is match('^[^:]+$') }}"
    otherwise: registry_user must be a name without a colon, but is {{ registry_user or 'empty' }}.
  - holds: "{{ registry_password | length >= 16 }}"
    otherwise: registry_password must have at least 16 characters. Set a longer password.
  - holds: "{{ registry_password.encode() | length <= 72 }}"
    otherwise: registry_password must not exceed 72 bytes, the limit of bcrypt. Set a shorter password.
  - holds: "{{ registry_port | int != registry_publish_port | int }}"
    otherwise: registry_publish_port must differ from registry_port, but both are {{ registry_port }}.
  - holds: "{{ __registry_invalid_names | length == 0 }}"
    otherwise: >-
      registry_images must have names of the form repository:tag, without a registry host, such as sutazai/agent:0.1.0-46b2f3963436. Invalid:
      {{ __registry_invalid_names | join(', ') }}
  - holds: "{{ registry_images | rejectattr('artifact_sha256', 'match', '^(sha256:)?[0-9a-fA-F]{64}$') | map(attribute='name') | length == 0 }}"
    otherwise: >-
      registry_images must have the archive's SHA-256 checksum in artifact_sha256, as printed by sha256sum. Invalid:
      {{ registry_images | rejectattr('artifact_sha256', 'match', '^(sha256:)?[0-9a-fA-F]{64}$') | map(attribute='name') | join(', ') }}
  - holds: "{{ __registry_images | map(attribute='name') | map('split', ':') | map('first') | unique | length == __registry_images | length }}"
    otherwise: >-
      registry_images must have only one image for each repository, but the images to publish are
      {{ __registry_images | map(attribute='name') | join(', ') }}. Remove the older tag. Published images stay in the registry.
  - holds: "{{ registry_data_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      registry_data_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ registry_data_directory }}.
