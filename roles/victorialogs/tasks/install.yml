---
- name: Create the VictoriaLogs system user
  ansible.builtin.user:
    name: "{{ __victorialogs_user }}"
    system: true
    home: /nonexistent
    create_home: false
    shell: /usr/sbin/nologin

- name: Install the VictoriaLogs binary
  ansible.builtin.include_role:
    name: sutazai.platform.artifact
  vars:
    artifact_name: victorialogs
    artifact_version: "{{ victorialogs_version }}"
    artifact_url: "{{ victorialogs_artifact_url }}"
    artifact_file: "{{ victorialogs_artifact_file }}"
    artifact_sha256: "{{ victorialogs_artifact_sha256 }}"
    artifact_checksum_url: "{{ __victorialogs_checksum_url }}"
    artifact_member: victoria-logs-prod
    artifact_destination: "{{ __victorialogs_binary }}"
