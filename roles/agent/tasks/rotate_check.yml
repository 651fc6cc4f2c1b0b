---
- name: Check that a rotation changes only the agents' CA bundle and passwords
  when: __agent_chosen
  block:
    - name: Read the image of the agent service
      sutazai.platform.swarm_service_info:
        name: "{{ agent_name }}"
      register: __agent_live

    - name: Compare the running agent service with the inventory
      sutazai.platform.swarm_service:
        report_problems: true
      module_defaults:
        sutazai.platform.swarm_service: "{{ __agent_service }}"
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
          The service {{ agent_name }} differs from the inventory: {{ __agent_unrelated | join(', ') }}. Deploy or undo that change before you rotate
          a secret. A changed password needs the rotation of its store first. Nothing was changed.
      vars:
        __agent_rotated: "UpdateStatus|TaskTemplate.ContainerSpec.(Configs{{ '|Secrets' if agent_rotate_stores else '' }})"
        __agent_unrelated: >-
          {{ __agent_pending.problems + __agent_pending.differences | reject('match', __agent_rotated) | list
             if __agent_live.exists else [] if agent_rotate_stores else ['it does not exist'] }}

- name: Find the passwords that the agents use
  when: __agent_chosen and __agent_live.exists and agent_rotate_stores | length > 0
  block:
    # Swarm's API does not return secrets.
    - name: Read the passwords from the agents' containers
      ansible.builtin.shell: |
        set -e
        containers=$(docker ps --quiet --filter {{ ('label=com.docker.swarm.service.name=' ~ agent_name) | quote }})
        for container in $containers; do docker exec "$container" /opt/sutazai/bin/python -IS -c {{ __agent_reader | quote }}; done
      vars:
        __agent_reader: >-
          import json, pathlib;
          print(json.dumps({file.stem: file.read_text("utf-8").splitlines() for file in pathlib.Path("/run/secrets").glob("*.password")}))
      delegate_to: "{{ item }}"
      loop: "{{ (agent_managers + groups['agents'] | default([])) | unique }}"
      register: __agent_containers
      retries: 3 # the autoscaler may stop a container
      delay: 2
      check_mode: false
      changed_when: false # it only reads
      no_log: true

    - name: Record the logins that the agents use
      ansible.builtin.set_fact:
        __agent_in_use: "{{ __found }}"
        __agent_redis_logins: "{{ [agent_redis_user] | product(__found | map(attribute='redis', default=[]) | flatten | map('hash', 'sha256')) | map('list') }}"
      vars:
        __found: "{{ __agent_containers.results | map(attribute='stdout_lines') | flatten | map('from_json') }}"
      no_log: true
  rescue:
    - name: Report that the agents' passwords could not be read
      ansible.builtin.fail:
        msg: >-
          Cannot read the agents' passwords: {{ __agent_containers.results | map(attribute='stderr', default='') | join(' ') }} Check that Docker and the
          agents are running on every Swarm node, and run again. Nothing was changed.
