---
- name: Fetch the image archives
  ansible.builtin.include_role:
    name: sutazai.platform.artifact
    apply: {tags: [registry, registry_publish]}
  vars:
    artifact_name: "{{ __registry_artifact }}"
    artifact_version: "{{ item.name | split(':') | last }}"
    artifact_url: "{{ item.artifact_url | default('') }}"
    artifact_file: "{{ item.artifact_file | default('') }}"
    artifact_sha256: "{{ item.artifact_sha256 | default('') }}"
    artifact_build: "{{ item.build | default('') }}"
    artifact_build_hosts: "{{ groups['registry'] | default([]) }}"
    artifact_destination: "{{ __registry_archive }}"
    artifact_keep_versions: 1 # the registry has those before it
  loop: "{{ __registry_images }}"
  loop_control:
    label: "{{ item.name }}"

- name: Push the images to the registry
  sutazai.platform.registry_image:
  module_defaults:
    sutazai.platform.registry_image: "{{ __registry_publication }}"
  loop: "{{ __registry_images }}"
  loop_control:
    label: "{{ item.name }}"
