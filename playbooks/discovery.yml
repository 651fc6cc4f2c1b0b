---
# Deploys Consul: servers on the group consul_servers, and a client agent on every other host. All hosts are set up in parallel.
# To remove servers, use scale_discovery.yml.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Install and configure Consul on every host
  hosts: "{{ groups['all'] | difference(groups['consul_servers_removed'] | default([])) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  roles:
    - role: sutazai.platform.consul
      tags: &consul [discovery, consul]
  post_tasks:
    - name: Find the Consul agents that need a restart
      ansible.builtin.group_by:
        key: "consul_restart_{{ __consul_restart_turn }}"
      changed_when: false # a group in memory
      tags: *consul

- name: Keep Fabio's routes during the Consul restarts
  hosts: >-
    {{ [] if groups.keys() | select('match', 'consul_restart_') | difference(['consul_restart_none']) | length == 0
       else 'fabio' | sutazai.platform.existing_groups(groups) }}
  become: true
  gather_facts: false
  tags: *consul
  tasks:
    - name: Update an earlier release's proxy for Fabio's Consul queries
      ansible.builtin.include_role:
        name: sutazai.platform.fabio
        tasks_from: before_consul_restart

- name: Promote Consul clients to servers
  ansible.builtin.import_playbook: parts/restart/consul_joining.yml
  tags: *consul

- name: Restart the reconfigured Consul agents and verify Consul
  ansible.builtin.import_playbook: parts/restart/consul.yml
  tags: *consul
