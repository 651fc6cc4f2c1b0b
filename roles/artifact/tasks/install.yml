---
- name: Reuse the deployed agent image
  ansible.builtin.include_tasks: reuse.yml
  when: __artifact_shares_image

- name: Install {{ artifact_name ~ " " ~ artifact_version }}
  sutazai.platform.artifact:
    name: "{{ artifact_name }}"
    version: "{{ artifact_version }}"
    sha256: "{{ __artifact_deployed.sha256 or artifact_sha256 }}"
    file: "{{ artifact_file }}"
    member: "{{ artifact_member }}"
    destination: "{{ artifact_destination }}"
    directory: "{{ artifact_directory }}"
    build: "{{ artifact_build }}"
    build_directory: "{{ artifact_build_directory }}"
    reuse_build: "{{ __artifact_deployed.sha256 | length > 0 if artifact_build == 'agent-image' else artifact_reuse_builds }}"
    checksum_url: "{{ artifact_checksum_url }}"
    checksum_directory: "{{ artifact_checksum_directory }}"
    proxy: "{{ artifact_proxy }}"
    no_proxy: "{{ artifact_no_proxy }}"
    bundle: "{{ artifact_bundle }}"
    mirror: "{{ artifact_mirror }}"
    url: "{{ artifact_url }}"
    switch: "{{ artifact_switch }}"
    keep_versions: "{{ artifact_keep_versions }}"
    timeout_seconds: "{{ artifact_timeout_seconds }}"
