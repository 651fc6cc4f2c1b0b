---
# Runs a command in one container of an application's service, and prints its output and exit status. Fails unless the status is 0.
#   -e application=shop -e service=api      the application and its service
#   -e 'command="python manage.py check"'   the command, which runs without a shell or input; a JSON list also works
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__skip_down_hosts: true, __guard_record: false}

- name: Run a command in an application's service
  hosts: "{{ ['swarm_managers', 'agents'] | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: false
  vars:
    __exec_host: >-
      {{ ansible_play_hosts | map('extract', hostvars) | selectattr('__exec_containers.stdout', 'defined') | selectattr('__exec_containers.stdout')
         | map(attribute='inventory_hostname') | first | default('') }}
  tasks:
    - name: Check the command's arguments
      ansible.builtin.assert:
        that:
          - application is defined and service is defined and command | default('') | length > 0
          - _raw_params is undefined # Ansible has cut an unquoted command after its first word
        fail_msg: Pass -e application=shop -e service=api -e 'command="ls -l"', with both pairs of quotes.
        quiet: true
      run_once: true

    - name: List the service's containers
      ansible.builtin.command:
        argv: [docker, ps, --quiet, "--filter=label=com.docker.swarm.service.name={{ application }}_{{ service }}"]
      register: __exec_containers
      check_mode: false
      changed_when: false # only reads
      failed_when: __exec_containers.rc != 0 and 'Cannot connect' not in __exec_containers.stderr # a stopped daemon has no containers
      ignore_unreachable: true

    - name: Fail if the service has no running container
      ansible.builtin.assert:
        that: __exec_host | length > 0
        fail_msg: No reachable node runs the service {{ service }} of {{ application }}. Check both names, or run sutazai.platform.status.
        quiet: true
      run_once: true

    - name: Use the first container
      when: inventory_hostname == __exec_host and not ansible_check_mode
      block:
        - name: Run the command in the container
          ansible.builtin.command:
            cmd: docker exec {{ __exec_containers.stdout_lines[0] }} {{ command if command is string else command | map('quote') | join(' ') }}
            expand_argument_vars: false
          register: __exec
          changed_when: true
          failed_when: __exec.stdout is undefined # the output is printed first
          no_log: true # keeps the command out of the host's journal

        - name: Print the command's output
          sutazai.platform.display_text:
            lines: "{{ __exec.stdout_lines + __exec.stderr_lines + ['Exit status: ' ~ __exec.rc] }}"

        - name: Fail if the command failed
          ansible.builtin.assert:
            that: __exec.rc == 0
            fail_msg: The command exited with status {{ __exec.rc }}.
            quiet: true
