---
# One step on each node, after connect.yml. __volumes has `step` and, for a read-only call, `check`.
- name: Process the volumes for the step {{ __volumes.step }}
  sutazai.platform.migration_volumes:
    step: "{{ __volumes.step }}"
    to: "{{ 'old' if __migration_back else 'new' }}"
    directory: "{{ __migration_volumes_directory }}"
    application: "{{ __migration_application }}"
    volumes: "{{ item.value }}"
    address: "{{ __migration_volumes_address }}"
    port: "{{ __migration_volumes_port }}"
    host_key: "{{ __migration_keys.results[0].public_key | default('') }}"
    accept_loss: "{{ migration_volumes_accept_loss | default(false) | bool }}"
    keep_files: "{{ migration_volumes_keep_files | default(__migration_volumes_host.migration_volumes_keep_files) | default(true) | bool }}"
  delegate_to: "{{ item.key }}"
  loop: "{{ __migration_volumes_by_node | dict2items }}"
  loop_control: {label: "{{ item.key }}"}
  check_mode: "{{ ansible_check_mode or __volumes.check | default(false) }}"
  register: __migration_copies

- name: Print the result of the volume step
  ansible.builtin.debug:
    msg: "{{ __migration_copies.results | map(attribute='says') | flatten }}"
  when: __migration_copies.results | map(attribute='says') | flatten | length > 0
