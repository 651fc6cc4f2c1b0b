---
# Prints the newest log lines of one service of an application, from all nodes. Changes nothing.
#   -e application=shop -e service=api  the application and its service
#   -e lines=100                        the number of lines from each container
#   -e since=30m                        only lines after this time or within this duration

- name: Show the logs of an application's service
  hosts: "{{ 'swarm_managers' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: false
  ignore_unreachable: true
  vars:
    __logs_manager: >-
      {{ ansible_play_hosts | map('extract', hostvars) | selectattr('__logs_ping.ping', 'defined')
         | map(attribute='inventory_hostname') | first | default('') }}
  tasks:
    - name: Test the connection to the manager
      ansible.builtin.ping:
      register: __logs_ping

    - name: Check the arguments and the managers
      ansible.builtin.assert:
        that: __logs_named and __logs_manager | length > 0
        fail_msg: >-
          {{ 'No host in swarm_managers is reachable. Start a manager.' if __logs_named
             else 'Name the application and the service, as in -e application=shop -e service=api.' }}
        quiet: true
      vars:
        __logs_named: "{{ application | default('') | string is match('[a-z]') and service | default('') | string | length > 0 }}"
      run_once: true

    - name: Read the logs through one manager
      when: inventory_hostname == __logs_manager
      ignore_unreachable: false
      block:
        - name: List the application's services
          sutazai.platform.application_services_info:
            name: "{{ application }}"
          register: __logs_application

        - name: Fail if the service is not deployed
          ansible.builtin.assert:
            that: service | string in __logs_application.services
            fail_msg: >-
              The application {{ application }} has no deployed service {{ service }}.
              Its services are: {{ __logs_application.services | join(', ') or 'none' }}.
            quiet: true

        # Docker waits without a limit for a node that does not respond.
        - name: Read the service's logs
          ansible.builtin.command:
            argv: >-
              {{ ['timeout', '30', 'docker', 'service', 'logs', '--timestamps', '--tail=' ~ lines | default(100) | int]
                 + (['--raw'] if __logs_application.services[service | string].tty else [])
                 + (['--since=' ~ since] if since is defined else []) + [application ~ '_' ~ service] }}
          register: __logs
          check_mode: false
          changed_when: false # only reads
          # Partial logs are printed first. A later task then fails.
          failed_when: __logs.rc != 0 and __logs.stdout | length == 0 and __logs.stderr_lines | select('match', '[0-9]{4}-') | length == 0

        - name: Print the log lines
          sutazai.platform.display_text:
            lines: "{{ (__logs.stdout_lines + __logs.stderr_lines) | sort }}"

        - name: Fail if the logs are incomplete
          ansible.builtin.assert:
            that: __logs.rc == 0
            fail_msg: The logs above are incomplete. Run `docker node ls` on a manager to find nodes that are down.
            quiet: true
