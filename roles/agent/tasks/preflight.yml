---
- name: Fail if a variable of the agent role is invalid
  sutazai.platform.check_rules:
    role: agent

- name: Check the Swarm's capacity for the agents
  sutazai.platform.swarm_service_info:
    name: "{{ agent_name }}"
    demand: "{{ __agent_demand }}"
    variable_prefix: agent_
  register: __agent_room
  when: __agent_chosen

- name: Fail if the Swarm cannot schedule the agents
  ansible.builtin.assert:
    that: __agent_room.problems | length == 0
    fail_msg: "{{ __agent_room.problems | default([]) | join('\n') }}"
    quiet: true
  when: __agent_chosen
