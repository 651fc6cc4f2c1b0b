---
- name: Fetch the join tokens from a manager
  sutazai.platform.swarm_info:
    join_tokens: true
  delegate_to: "{{ __swarm_seed.host }}"
  register: __swarm_tokens
  no_log: true
  when: not ansible_check_mode

# One manager at a time: each one changes the majority that the next one needs.
- name: Join the Swarm as a manager
  sutazai.platform.swarm_member:
    address: "{{ swarm_address }}"
    managers: "{{ __swarm_join_addresses }}"
    join_token: "{{ __swarm_tokens.tokens.manager | default(omit) }}"
  throttle: 1
  no_log: true
  when: __swarm_is_manager

- name: Join the Swarm as a worker
  sutazai.platform.swarm_member:
    address: "{{ swarm_address }}"
    managers: "{{ __swarm_join_addresses }}"
    join_token: "{{ __swarm_tokens.tokens.worker | default(omit) }}"
  no_log: true
  when: not __swarm_is_manager
