---
- name: Fetch the agent image archive
  ansible.builtin.include_role:
    name: sutazai.platform.artifact
    apply: {tags: [agent, agent_install, agent_service]}
  vars:
    artifact_name: sutazai-agent
    artifact_version: "{{ agent_image.split(':') | last }}"
    artifact_url: "{{ agent_image_artifact_url }}"
    artifact_file: "{{ agent_image_artifact_file }}"
    artifact_sha256: "{{ agent_image_artifact_sha256 }}"
    artifact_build: "{{ 'agent-image' if __agent_image_built else '' }}"
    artifact_build_hosts: "{{ groups['swarm_managers'] | default([]) }}"
    artifact_destination: "{{ __agent_archive }}"
    artifact_keep_versions: "{{ agent_image_keep_versions }}"
  when: agent_image_source == 'artifact'

- name: Load or pull the agent image
  sutazai.platform.docker_image:
    path: "{{ __agent_archive if agent_image_source == 'artifact' else omit }}"
    name: "{{ agent_image if agent_image_source == 'registry' else omit }}"
    username: "{{ agent_registry_user }}"
    password: "{{ agent_registry_password }}"
    keep_versions: "{{ agent_image_keep_versions }}"
  register: __agent_image
