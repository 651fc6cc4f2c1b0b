---
# Puts the hosts that are down into the group platform_down, which the filter existing_groups removes from later plays.
# It runs once, before the key check, and only if the run's own playbook sets __skip_down_hosts. See docs/operate/changes.md#while-a-host-is-down.
# With __skip_without_quorum, the hosts that --limit leaves out may be down even if they are the majority.
- name: Find the hosts that are down
  # hostvars is undefined before a run's first play. This is the first play of most playbooks, so it also checks the inventory's size.
  hosts: >-
    {{ lookup('sutazai.platform.within_limits', 'all' if __skip_down_hosts | default(false) and groups['consul_servers'] | default([]) | length > 0
       and not (hostvars | default({})).values() | selectattr('__down_probes', 'defined') | list
       and not (hostvars | default({})).values() | selectattr('__pki_keys', 'defined') | list else []) }}
  become: false
  gather_facts: false
  any_errors_fatal: false # otherwise an unreachable host ends the play, even if it is ignored
  tags: [always]
  vars:
    __legacy: "{{ groups | select('match', 'legacy_') | map('extract', groups) | flatten }}"
    __outside: "{{ groups['all'] | reject('in', ansible_play_batch) | list }}"
  tasks:
    # Each host also tests its share of the hosts that --limit leaves out.
    - name: Test the connection to each host
      ansible.builtin.raw: test -e /etc/systemd/system/consul.service
      delegate_to: "{{ item }}"
      loop: "{{ ([inventory_hostname] + __outside[ansible_play_batch.index(inventory_hostname) :: ansible_play_batch | length]) | difference(__legacy) }}"
      when: platform_skip_down_hosts | default(true) | bool
      vars: {ansible_control_path: none} # an earlier run's shared connection to a lost host has no timeout
      register: __down_probes
      check_mode: false
      changed_when: false # it only reads
      failed_when: __down_probes.rc is undefined
      ignore_unreachable: true

    - name: Group the hosts that are down
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: [platform_down]
      loop: >-
        {{ ansible_play_batch | map('extract', hostvars) | map(attribute='__down_probes.results', default=[]) | flatten
           | sutazai.platform.down_hosts(groups['consul_servers'], __outside if __skip_without_quorum | default(false) else []) }}
      changed_when: false # a group in memory

    - name: Name the hosts that the run skips
      ansible.builtin.import_tasks: tasks/name_down_hosts.yml
