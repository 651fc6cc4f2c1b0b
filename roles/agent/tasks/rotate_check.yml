---
- name: Check that a rotation changes only the agents' CA bundle and passwords
  when: __agent_chosen
  block:
    - name: Read the image of the agent service
      sutazai.platform.swarm_service_info:
        name: "{{ agent_name }}"
      register: __agent_live

    - name: Compare the running agent service with the inventory
      sutazai.platform.swarm_service: "{{ __agent_service | combine({'report_problems': true}) }}"
      check_mode: true
      no_log: true
      register: __agent_pending
      changed_when: false # it only compares
      when: __agent_live.exists

    - name: Fail if the rotation would deploy other changes to the agents
      ansible.builtin.assert:
        that: __agent_unrelated | length == 0
        quiet: true
        fail_msg: >-
          The service {{ agent_name }} differs from the inventory: {{ __agent_unrelated | join(', ') }}. Rotate any changed passwords, run
          playbooks/agents.yml, and then rotate the CA. Nothing was changed.
      vars:
        __agent_rotated: "UpdateStatus|TaskTemplate.ContainerSpec.(Configs{{ '|Secrets' if agent_rotate_passwords else '' }})"
        __agent_unrelated: >-
          {{ __agent_pending.problems + __agent_pending.differences | reject('match', __agent_rotated) | list
             if __agent_live.exists else ['it does not exist'] }}
