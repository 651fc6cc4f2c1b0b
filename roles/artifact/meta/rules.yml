---
rules:
  - holds: >-
      {{ artifact_sha256 is match('^(sha256:)?[0-9a-fA-F]{64}$') if artifact_sha256 else (artifact_build ~ artifact_checksum_url) | length > 0 }}
    otherwise: >-
      artifact_sha256 of {{ artifact_name }} {{ artifact_version }} is '{{ artifact_sha256 }}'. Set the file's SHA-256 as 64 hexadecimal digits.
  - holds: "{{ artifact_build | length > 0 or artifact_file is match('^[A-Za-z0-9][A-Za-z0-9._+~-]*$') }}"
    otherwise: artifact_file of {{ artifact_name }} is '{{ artifact_file }}'. Set a file name without a directory.
  - holds: "{{ artifact_destination is abs }}"
    otherwise: artifact_destination of {{ artifact_name }} is '{{ artifact_destination }}'. Set an absolute path.
  - holds: "{{ (artifact_build ~ artifact_directory ~ artifact_bundle ~ artifact_mirror ~ artifact_url) | length > 0 }}"
    otherwise: >-
      {{ artifact_name }} {{ artifact_version }} has no download source. Set artifact_url, platform_artifact_directory,
      platform_artifact_mirror or platform_artifact_bundle.
  - holds: "{{ artifact_bundle | length == 0 or artifact_bundle is file }}"
    otherwise: >-
      platform_artifact_bundle (artifact_bundle) is {{ artifact_bundle }}, which is not a file on the controller. Correct the path or unset it.
  - holds: "{{ artifact_keep_versions | int >= 1 }}"
    otherwise: artifact_keep_versions is {{ artifact_keep_versions }}. Set it to 1 or more.
