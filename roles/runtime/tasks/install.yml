---
- name: Install python3-venv
  sutazai.platform.packages:
    name: [python3-venv]

- name: Fetch and extract the runtime wheels
  ansible.builtin.include_role:
    name: sutazai.platform.artifact
    apply: {tags: [runtime, runtime_install]}
  vars:
    artifact_name: sutazai-runtime
    artifact_version: "{{ runtime_version }}"
    artifact_url: "{{ runtime_artifact_url }}"
    artifact_file: "{{ runtime_artifact_file }}"
    artifact_sha256: "{{ runtime_artifact_sha256 }}"
    artifact_build: "{{ '' if runtime_artifact_sha256 else 'runtime-debian-' ~ ansible_facts['distribution_major_version'] | default('13') }}"
    artifact_member: wheels
    artifact_destination: "{{ __runtime_root }}/wheels"
    artifact_keep_versions: "{{ runtime_keep_versions }}"

- name: Create and activate the virtual environment
  sutazai.platform.python_environment:
    version: "{{ runtime_version }}"
    requirements: "{{ __runtime_archive }}/requirements.txt"
    wheels: "{{ __runtime_archive }}/wheels"
    root: "{{ __runtime_root }}"
    keep: "{{ runtime_keep_versions }}"
  register: __runtime_environment # later plays skip the role on hosts that have this result
