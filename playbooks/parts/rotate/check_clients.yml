---
# Reads the logins that the later steps of rotate_secrets.yml must keep valid, and blocks the Redis copier's switchover.
- name: Check the agents and the workers
  hosts: swarm_managers:agents
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the agent service with the inventory
      ansible.builtin.include_role: {name: sutazai.platform.agent, tasks_from: rotate_check}
      vars:
        agent_rotate_stores: "{{ __rotate_stores }}"
      when: "'swarm_managers' in group_names and (__rotate_stores | length > 0 or 'ca' in __rotate_what)"
    - name: Read the workers' logins
      ansible.builtin.include_role: {name: sutazai.platform.celery, tasks_from: rotate_check}
      when: "'agents' in group_names and __rotate_stores | length > 0"

- name: Check the Redis copier
  hosts: "{{ groups['redis_copier'] | default([]) | select('in', groups['rotate_secrets_redis'] | default([])) | list }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Read the Redis copier's login
      ansible.builtin.include_role: {name: sutazai.platform.redis_copier, tasks_from: rotate_check}

# Patroni's token and its passwords share a file.
- name: Check Patroni before a rotation of only the tokens
  hosts: "{{ 'postgresql:&rotate_secrets_consul_tokens' if 'rotate_secrets_postgresql' not in groups else [] }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare Patroni's passwords with the inventory
      ansible.builtin.include_role: {name: sutazai.platform.patroni, tasks_from: rotate_check}
