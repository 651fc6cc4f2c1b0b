---
# Puts this host into the group of its turn, for the plays of restart/*.yml, unless its daemons (restart_unit, one or several) started after
# the moment asked for. The group begins with restart_group, by default the role.
- name: Verify the component before the restart
  ansible.builtin.include_role:
    name: "sutazai.platform.{{ restart_role }}"
    tasks_from: verify
    public: true

- name: Read the start time of the service
  sutazai.platform.clustered_service:
    name: "{{ item }}"
  loop: "{{ [restart_unit] | flatten }}"
  register: __rolling_restart_units
  check_mode: true # also accepts a pattern without units, as when no application uses PostgreSQL
  changed_when: false # it only reads

- name: Assign this host its position in the restart order
  ansible.builtin.group_by:
    key: "{{ restart_group | default(restart_role) }}_restart_{{ restart_turn if __since | min < __rolling_restart_before | float else 'none' }}"
  changed_when: false # a group in memory
  vars:
    __since: "{{ (__rolling_restart_units.results | map(attribute='start_time') | list) + restart_since | default([]) }}"
