---
- name: List this node's Docker volumes
  sutazai.platform.application_directories:
    step: inspect
  register: __applications_local_volumes

- name: Check each volume's storage, and stop the services of the volumes that move
  sutazai.platform.application_directories:
    step: stop
    applications: "{{ __applications_plan }}"
    names: "{{ [move_volumes | default([])] | flatten | map('split', ',') | flatten | select | list }}"
    abandon: "{{ __applications_abandon }}"
    local: >-
      {{ dict(ansible_play_hosts | map('extract', hostvars, 'platform_address')
              | zip(ansible_play_hosts | map('extract', hostvars, ['__applications_local_volumes', 'local']))) }}
    wait_seconds: "{{ applications_deploy_seconds }}"
  register: __applications_moving
  when: __applications_deploys

- name: Copy the local volumes to the replicated file system
  sutazai.platform.application_directories:
    step: copy
    volumes: "{{ __here }}"
  when: __here | length > 0
  any_errors_fatal: true # the next task would lose track of the data
  vars:
    __here: "{{ hostvars[__applications_manager]['__applications_moving'].moves | selectattr('address', 'eq', platform_address) | list }}"

- name: Remove the node labels of the moved volumes
  sutazai.platform.application_directories:
    step: unpin
    volumes: "{{ __applications_moving.moves }}"
  when: __applications_deploys and __applications_moving.moves | length > 0

- name: Create the directories of the replicated volumes
  sutazai.platform.application_directories:
    step: create
    applications: "{{ __applications_plan }}"
    protected_directory: "{{ applications_state_directory }}"
  when: __applications_deploys
