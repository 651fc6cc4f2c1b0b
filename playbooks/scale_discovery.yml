---
# Scales Consul. New hosts in the group consul_servers become servers. Hosts in consul_servers_removed leave, even if they are down.
# The playbook is idempotent: if it is interrupted, run it again.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Allow the new members in every firewall
  ansible.builtin.import_playbook: firewall.yml
  when: __firewall_updated is not defined

- name: Install and configure Consul on every host
  hosts: "{{ groups['all'] | difference(groups['consul_servers_removed'] | default([])) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  roles:
    - role: sutazai.platform.consul
  post_tasks:
    - name: Find the Consul agents that need a restart
      ansible.builtin.group_by:
        key: "consul_restart_{{ __consul_restart_turn }}"
      changed_when: false # a group in memory

- name: Promote Consul clients to servers
  ansible.builtin.import_playbook: parts/restart/consul_joining.yml

# Before any server is restarted: one that is dead, but still counted, could cost the majority.
- name: Remove servers from Consul
  hosts: consul_servers
  become: true
  gather_facts: false
  tasks:
    - name: Remove the servers in consul_servers_removed from the cluster
      ansible.builtin.include_role:
        name: sutazai.platform.consul
        tasks_from: scale_in
      when: groups['consul_servers_removed'] | default([]) | length > 0

# A host that is gone for good can't be reached, which is no failure here: the cluster has forgotten it.
- name: Stop Consul on the removed hosts
  hosts: "{{ 'consul_servers_removed' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: false
  ignore_unreachable: true
  tasks:
    - name: Test the connection to the host
      ansible.builtin.ping:
      register: __scale_ping
    - name: Stop and disable Consul
      ansible.builtin.include_role:
        name: sutazai.platform.consul
        tasks_from: retire
      when: __scale_ping.ping is defined

- name: Restart the reconfigured Consul agents and verify Consul
  ansible.builtin.import_playbook: parts/restart/consul.yml
