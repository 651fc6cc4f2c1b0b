---
# After rotate_check.yml in the same run. A Swarm config is immutable, so a new CA bundle needs new containers.
- name: Update the agents' CA bundle and passwords
  ansible.builtin.include_tasks: service.yml
  when: __agent_chosen

- name: Wait until all agents are up to date
  ansible.builtin.import_tasks: verify.yml
