---
# Imported by rotate_secrets.yml before and after the passwords change in PostgreSQL and RabbitMQ.
- name: Update the passwords of the workers and the agents
  hosts: swarm_managers:agents:&rotate_secrets_passwords
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Write the workers' PostgreSQL passwords
      ansible.builtin.include_role: {name: sutazai.platform.celery, tasks_from: rotate_postgresql}
      vars:
        celery_rotate_keep_previous: "{{ __rotate_keep_previous }}"
      when: "'agents' in group_names and 'postgresql' in __rotate_stores"
    - name: Replace the agents that have outdated passwords
      ansible.builtin.include_role: {name: sutazai.platform.agent, tasks_from: rotate}
      vars:
        agent_rotate_stores: "{{ __rotate_stores }}"
        agent_rotate_keep_previous: "{{ __rotate_keep_previous }}"
      # A CA rotation replaces the agents anyway, and removes the old passwords then.
      when: "'swarm_managers' in group_names and (__rotate_keep_previous or (__rotate_stores != ['redis'] and 'ca' not in __rotate_what))"
