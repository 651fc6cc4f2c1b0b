---
# Puts one reachable monitoring host into the group monitoring_chosen, and sets __alertmanager_urls on that host.
- name: Check that the inventory has monitoring hosts
  hosts: all
  gather_facts: false
  tasks:
    - name: Fail if the group monitoring is empty or excluded
      ansible.builtin.assert:
        that: groups['monitoring'] | default([]) | intersect(ansible_play_hosts) | length > 0
        fail_msg: The group monitoring has no hosts, or --limit excludes them. See docs/operate/monitoring.md.
        quiet: true
      run_once: true

- name: Choose a monitoring host
  hosts: "{{ groups['monitoring'] | default([]) }}"
  gather_facts: false
  ignore_unreachable: true
  any_errors_fatal: false
  vars:
    __chosen: >-
      {{ ansible_play_hosts | map('extract', hostvars) | selectattr('__monitoring_ping.ping', 'defined')
         | map(attribute='inventory_hostname') | first | default('') }}
  tasks:
    - name: Test the connection to the monitoring host
      ansible.builtin.ping:
      register: __monitoring_ping

    - name: Fail if no monitoring host is reachable
      ansible.builtin.assert:
        that: __chosen | length > 0
        fail_msg: No host of the group monitoring is reachable. Start one.
        quiet: true
      run_once: true

    - name: Select the first reachable monitoring host
      ansible.builtin.add_host:
        name: "{{ __chosen }}"
        groups: [monitoring_chosen]
        __alertmanager_urls: >-
          {{ groups['monitoring'] | map('extract', hostvars, 'platform_address') | map('regex_replace', '^(.*:.*)$', '[\1]')
             | map('regex_replace', '^(.+)$', 'https://\1:' ~ alertmanager_port | default(9093)) | list }}
      changed_when: false # a group in memory
