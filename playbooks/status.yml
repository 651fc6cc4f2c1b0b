---
# Reports the health, members, leaders and backup age of each component, and the days until the first expiry and the first full disk.
# Changes nothing, and by default does not fail when a host or service is down.
#   -e status_report_file=FILE        also write the report as JSON on the controller
#   -e status_fail_if_unhealthy=true  fail after the report if a component is unhealthy

- name: Find the reachable hosts
  hosts: all
  gather_facts: false
  any_errors_fatal: false
  ignore_unreachable: true
  tasks:
    # --limit would skip the last play, so an unhealthy platform would pass.
    - name: Validate status_fail_if_unhealthy
      ansible.builtin.assert:
        that: __status_enabled and ansible_limit is undefined
        fail_msg: >-
          status_fail_if_unhealthy is '{{ status_fail_if_unhealthy }}'.
          {{ 'The check needs all hosts. Run it without --limit.' if __status_enabled else 'Set it to true or false.' }}
        quiet: true
      vars:
        __status_enabled: "{{ status_fail_if_unhealthy | string | lower in ['true', 'yes', 'on', '1'] }}"
      when: status_fail_if_unhealthy | default(false) | string | lower not in ['false', 'no', 'off', '0']
      run_once: true # noqa: run-once[task] the same for all
    - name: Test the connection to the host
      ansible.builtin.ping:
      register: __status_ping
    - name: Group the reachable hosts
      ansible.builtin.group_by:
        key: "status_up_{{ item }}"
      loop: "{{ group_names + ['all'] }}"
      when: __status_ping.ping is defined
      changed_when: false # a group in memory

- name: Check Consul, RabbitMQ, Redis and PostgreSQL
  ansible.builtin.import_playbook: parts/status/clusters.yml

- name: Check the load balancers and gateways
  ansible.builtin.import_playbook: parts/status/edge.yml

- name: Check the Swarm, the workers and the autoscaler
  ansible.builtin.import_playbook: parts/status/agents.yml

- name: Check the remaining components
  ansible.builtin.import_playbook: parts/status/others.yml

- name: Check the age of the backups, the certificates and the disks
  ansible.builtin.import_playbook: parts/status/backups.yml

- name: Check the migration progress
  ansible.builtin.import_playbook: parts/status/migration.yml

- name: Report the platform status
  hosts: localhost
  connection: local
  gather_subset: [min, network, hardware, virtual] # what every play gathers, as facts are cached
  vars:
    __status_heard: >-
      {%- set heard = {} -%}
      {%- for host in groups['all'] -%}
      {%- set ages = {} -%}
      {%- for item in groups | sutazai.platform.roles_with('backup_age', host) -%}
      {%- set _ = ages.update({item.component: hostvars[host]['__' ~ item.role ~ '_backup_age'] | default({})}) -%}
      {%- endfor -%}
      {%- set expected = groups | sutazai.platform.roles_with('verify', host) | map(attribute='component') | list -%}
      {%- set _ = heard.update({host: {'said': hostvars[host].__status_said | default({}), 'backups': ages, 'expected': expected}}) -%}
      {%- if not hostvars[host].group_names | select('match', 'legacy_') | list -%}
      {%- set _ = heard[host].update({'forecast': hostvars[host].__status_forecast | default({})}) -%}
      {%- endif -%}
      {%- endfor -%}
      {{ heard }}
    __status_vips: "{{ groups['load_balancers'] | default([]) | map('extract', hostvars) | map('sutazai.platform.virtual_address') | select }}"
    __status_report: "{{ __status_heard | sutazai.platform.status_report(groups, [] if __status_vips else ['virtual_address']) }}"
  tasks:
    - name: Print the status of each component
      ansible.builtin.debug:
        var: __status_report
    - name: Print the days until the first expiry and the first full disk
      ansible.builtin.debug:
        msg: >-
          {{ ['First expiry: ' ~ __status_report.first_expiry.summary | default('unknown'),
              'First full disk: ' ~ __status_report.first_full_disk.summary | default('unknown')]
             + __status_report.first_full_disk.warnings | default([]) }}
    - name: Write the report to status_report_file
      ansible.builtin.copy:
        content: "{{ __status_report | to_nice_json | sutazai.platform.masked }}"
        dest: "{{ status_report_file }}"
        mode: "0644"
      when: status_report_file is defined
      changed_when: false # a report, not the platform
    - name: Fail if a component is unhealthy
      ansible.builtin.fail:
        msg: "These components are unhealthy: {{ __status_unhealthy | join(', ') }}. The report above lists their problems."
      vars:
        __status_unhealthy: "{{ __status_report | dict2items | rejectattr('value.healthy') | map(attribute='key') }}"
      when: status_fail_if_unhealthy | default(false) | bool and __status_unhealthy | length > 0
