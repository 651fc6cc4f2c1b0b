---
- name: Create the Ollama system user, and detect GPU devices and the NVIDIA driver
  sutazai.platform.files:
    user:
      name: "{{ __ollama_user }}"
      home: "{{ ollama_data_directory }}"
    look_for: [/dev/kfd, /dev/dri/renderD128, /usr/bin/nvidia-modprobe]
  register: __ollama_host_files

- name: Install zstd to extract the Ollama archive
  sutazai.platform.packages:
    name: [zstd]
  when: ollama_artifact_file is match('.*[.]zst$') or ollama_rocm

- name: Install the Ollama binary
  ansible.builtin.include_role:
    name: sutazai.platform.artifact
  vars:
    artifact_name: ollama
    artifact_version: "{{ ollama_version }}"
    artifact_url: "{{ ollama_artifact_url }}"
    artifact_file: "{{ ollama_artifact_file }}"
    artifact_sha256: "{{ ollama_artifact_sha256 }}"
    artifact_checksum_url: "{{ __ollama_checksum_url }}"
    artifact_member: "{{ ollama_artifact_member }}"
    artifact_destination: "{{ __ollama_binary }}"

- name: Install the libraries for AMD GPUs
  ansible.builtin.import_tasks: rocm.yml

- name: Find the installed model files
  sutazai.platform.artifact_info:
    artifacts: >-
      {%- set artifacts = [] -%}
      {%- for part in __ollama_files -%}
      {%- set _ = artifacts.append({'name': 'model-' ~ part.name, 'version': part.sha256 | replace('sha256:', ''), 'sha256': part.sha256,
                                    'file': part.file, 'member': part.member, 'destination': part.path}) -%}
      {%- endfor -%}
      {{ artifacts }}
  register: __ollama_fetched
  when: __ollama_files | length > 1

- name: Fetch the model files
  ansible.builtin.include_role:
    name: sutazai.platform.artifact
    rolespec_validate: false # this role's argument spec has validated ollama_models
  vars:
    artifact_name: "model-{{ part.name }}"
    artifact_version: "{{ part.sha256 | replace('sha256:', '') }}"
    artifact_url: "{{ part.url }}"
    artifact_file: "{{ part.file }}"
    artifact_member: "{{ part.member }}"
    artifact_sha256: "{{ part.sha256 }}"
    artifact_destination: "{{ part.path }}"
  loop: "{{ __ollama_files }}"
  loop_control: {loop_var: part, label: "{{ part.name }}"}
  when: part.path not in __ollama_fetched.installed | default([])

- name: Read the groups of the GPU devices
  ansible.builtin.stat:
    path: "{{ item }}"
  loop: "{{ __ollama_host_files.found_paths | select('match', '/dev/') | list }}"
  register: __ollama_devices

- name: Write the systemd units of Ollama and its watchdog
  sutazai.platform.files:
    files:
      - {path: "{{ ollama_data_directory }}", state: directory, owner: "{{ __ollama_user }}", group: "{{ __ollama_user }}", mode: "0750"}
      - {path: "{{ __ollama_unit }}", content: "{{ lookup('sutazai.platform.template', 'ollama.service.j2') }}"}
      - {path: "{{ __ollama_watchdog | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __ollama_watchdog }}", content: "{{ lookup('ansible.builtin.file', 'ollama-watchdog', rstrip=false) }}"}
      - {path: "{{ __ollama_watchdog_unit }}", content: "{{ lookup('sutazai.platform.template', 'ollama-watchdog.service.j2') }}"}
