---
- name: Check the Swarm's health
  sutazai.platform.swarm_info:
    members: "{{ __swarm_members }}"
    applications: "{{ swarm_applications }}"
    wait_seconds: "{{ ansible_check_mode | ternary(0, swarm_health_timeout_seconds) }}"
  register: __swarm_health
  when: __swarm_is_manager

- name: Fail if the Swarm is unhealthy
  ansible.builtin.assert:
    that: __swarm_health.healthy
    fail_msg: "{{ __swarm_health.problems | default([]) | join('\n') }}"
    quiet: true
  when: __swarm_is_manager and (__swarm_health.running | default(false) or not ansible_check_mode)
