---
# Two builds of the agent image have different IDs, but all hosts need the same ID. So the deployed image takes precedence over the controller's.
- name: Find the deployed build of {{ artifact_name }}
  sutazai.platform.deployed_build: &image
    name: "{{ artifact_name }}"
    version: "{{ artifact_version }}"
  delegate_to: "{{ __artifact_peer }}"
  loop: "{{ artifact_build_hosts | reject('in', groups['platform_down'] | default([])) | list }}"
  loop_control:
    loop_var: __artifact_peer
    break_when: __artifact_found.sha256 | default('') | length > 0
  run_once: true
  register: __artifact_found

- name: Check whether this host has the deployed build
  sutazai.platform.deployed_build: *image
  register: __artifact_own
  when: __artifact_deployed.sha256 | length > 0

- name: Copy the deployed build to the controller
  sutazai.platform.deployed_build:
    <<: *image
    build_directory: "{{ artifact_build_directory }}"
  delegate_to: "{{ __artifact_deployed.__artifact_peer | default(inventory_hostname) }}"
  throttle: 1
  when: __artifact_deployed.sha256 | length > 0 and __artifact_own.sha256 != __artifact_deployed.sha256
