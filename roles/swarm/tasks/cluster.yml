---
- name: Check all managers for an existing Swarm
  ansible.builtin.include_tasks: ask.yml
  when: inventory_hostname == ansible_play_hosts | first

- name: Select the Swarm manager through which the other nodes join
  ansible.builtin.set_fact:
    __swarm_seed: "{{ __swarm_asked.__swarm_found.results | sutazai.platform.swarm_seed }}"
  vars:
    __swarm_asked: "{{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('__swarm_found', 'defined') | first }}"

- name: Initialise the Swarm
  sutazai.platform.swarm_member:
    initialise: true
    address: "{{ hostvars[__swarm_seed.host].platform_address }}"
    managers: "{{ __swarm_manager_addresses }}"
    address_pools: "{{ swarm_address_pools }}"
    address_pool_prefix: "{{ swarm_address_pool_prefix }}"
    data_port: "{{ swarm_data_port }}"
  delegate_to: "{{ __swarm_seed.host }}"
  run_once: true
  when: __swarm_seed.new

- name: Query this host's Swarm membership
  sutazai.platform.swarm_info:
    wait_seconds: "{{ swarm_health_timeout_seconds }}" # a member that is still starting must not leave and join again
  register: __swarm_local

- name: Join this host to the Swarm
  ansible.builtin.include_tasks: join.yml
  when: __swarm_local.local.state != 'active' or not (__swarm_local.local.managers | intersect(__swarm_manager_addresses))

- name: Set the role, availability, labels and heartbeat interval of each node
  sutazai.platform.swarm_nodes:
    nodes: "{{ __swarm_nodes }}"
    heartbeat_seconds: "{{ swarm_heartbeat_seconds }}"
  delegate_to: "{{ __swarm_seed.host }}"
  run_once: true
  when: not (__swarm_seed.new and ansible_check_mode)
