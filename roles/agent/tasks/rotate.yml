---
# After rotate_check.yml in the same run. Swarm configs and secrets are immutable, so a change needs new containers.
- name: Update the deployed agents
  when: __agent_chosen and __agent_live.exists
  block:
    - name: Update the agents' CA bundle and passwords
      ansible.builtin.include_tasks: service.yml
      vars:
        # The agents try each line. The old password is first, because an older image reads only the first line for PostgreSQL.
        __agent_rotation_passwords: >-
          {%- set files = {} -%}
          {%- for name, store, new in [('rabbitmq', 'rabbitmq', agent_rabbitmq_password), ('redis', 'redis', agent_redis_password),
                                       ('history', 'postgresql', agent_history_password)] -%}
          {%- set old = __agent_in_use | default([]) | map(attribute=name, default=[]) | flatten -%}
          {%- set lines = old if store not in agent_rotate_stores else old + [new] if agent_rotate_keep_previous and store != 'redis' else [] -%}
          {%- set _ = files.update({name: (lines or [new]) | unique(true) | join(__agent_newline)}) -%}
          {%- endfor -%}
          {{ files }}

    - name: Wait until all agents are up to date
      ansible.builtin.import_tasks: verify.yml
