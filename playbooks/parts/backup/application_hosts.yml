---
# If __applications_wanted is true, puts the reachable hosts of the role application_backups into the group __applications_group.
- name: Find the reachable hosts of the applications' data and backups
  hosts: >-
    {{ ['backup', 'swarm_managers', 'agents', 'postgresql', 'application_redis'] | sutazai.platform.existing_groups(groups)
       if groups['backup'] | default([]) else [] }}
  gather_facts: false
  tasks:
    - name: Select the hosts if the run includes applications
      when: __applications_wanted and applications | default([], true) | length > 0
      block:
        - name: Test the connection to the host
          ansible.builtin.ping:
          register: __applications_ping
          ignore_unreachable: true
          any_errors_fatal: false # otherwise an unreachable host ends the run without an error
        - name: Group the reachable hosts
          ansible.builtin.group_by:
            key: "{{ __applications_group }}"
          changed_when: false # a group in memory
          when: __applications_ping.ping is defined
        - name: Fail if no repository host is reachable
          ansible.builtin.assert:
            that: groups[__applications_group] | default([]) | intersect(groups['backup']) | length > 0
            fail_msg: No host of the group backup is reachable. Start or replace one of these hosts.
            quiet: true
