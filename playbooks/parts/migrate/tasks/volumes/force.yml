---
- name: Read which side of each volume is in use
  ansible.builtin.command:
    argv: "{{ __migration_volumes_server + ['states'] }}"
    removes: "{{ __migration_volumes_directory }}/volumes.json"
  become: true
  changed_when: false  # read-only
  delegate_to: "{{ __migration_docker_name }}"
  register: __migration_volume_states

- name: Record that the old host's volumes are in use
  ansible.builtin.command:
    argv: "{{ __migration_volumes_server + ['force'] }}"
    removes: "{{ __migration_volumes_directory }}/volumes.json"
  become: true
  delegate_to: "{{ __migration_docker_name }}"
  when: migration_force_confirm | default(false) | bool

- name: Describe the forced rollback of the volumes
  ansible.builtin.set_fact:
    __migration_result:
      done: true
      evidence: {}
      says: >-
        {%- set lines = [] -%}
        {%- set output = __migration_volume_states.stdout | default('') -%}
        {%- for state in (output | from_json if output.startswith('{') else {}).values() if state.side == 'new' -%}
        {%- set _ = lines.append(state.name ~ (' has an unfinished copy from the platform, so its files may not fit together.'
                    if state.incomplete and not state.restore | default('') else ' lacks all changes since ' ~ state.since ~ '.')) -%}
        {%- set _ = lines.append('Its files return from ' ~ state.restore ~ ', and those of the unfinished rollback move to ' ~ state.restore ~ '-unfinished.')
                    if state.restore | default('') -%}
        {%- endfor -%}
        {{ lines or ['The old host has the current files of all volumes.'] }}
