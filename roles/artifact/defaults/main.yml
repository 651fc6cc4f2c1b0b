---
artifact_sha256: ""
artifact_file: "{{ (artifact_url | default('', true) | split('?') | first) | basename }}"
artifact_member: ""
artifact_url: ""
artifact_mirror: "{{ platform_artifact_mirror | default('', true) }}"
artifact_bundle: "{{ platform_artifact_bundle | default('', true) }}"
artifact_directory: "{{ platform_artifact_directory | default('', true) }}"
artifact_build: ""
artifact_build_directory: >-
  {{ platform_build_directory | default(platform_state_directory | default('') ~ '/builds' if platform_state_directory | default('', true) else '', true) }}
artifact_reuse_builds: "{{ platform_state_directory | default('', true) | basename == '.state' }}"
artifact_build_hosts: []
artifact_checksum_url: ""
artifact_checksum_directory: "{{ platform_state_directory | default('') ~ '/checksums' if platform_state_directory | default('', true) else '' }}"
artifact_proxy: "{{ platform_download_proxy | default('', true) }}"
artifact_no_proxy: "{{ platform_download_no_proxy | default([], true) }}"
artifact_switch: true
artifact_keep_versions: 2
artifact_timeout_seconds: 60
