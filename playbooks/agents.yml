---
# Deploys Docker, the Swarm and the agents on the groups swarm_managers and agents. Needs RabbitMQ and Redis. Does nothing if the groups are empty.
- name: Check the stores that lack a member
  ansible.builtin.import_playbook: parts/check_skipped_stores.yml
  vars: {__skip_down_hosts: true}

- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Install Docker and form the Swarm
  hosts: >-
    {{ [] if (groups['swarm_managers'] | default([]) + groups['agents'] | default([])) | intersect(groups['platform_down'] | default([]))
       else ['swarm_managers', 'agents'] | sutazai.platform.existing_groups(groups) }}
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  roles:
    - role: sutazai.platform.docker
      tags: &swarm [agents, docker, swarm]
    - role: sutazai.platform.swarm
      tags: *swarm
  post_tasks:
    - name: Find the Swarm leader, which restarts last
      ansible.builtin.include_role:
        name: sutazai.platform.swarm
        tasks_from: verify
        apply: {tags: *swarm}
      when: __docker_service.restart_needed
      tags: *swarm
    - name: Find the Docker daemons that need a restart
      ansible.builtin.group_by:
        key: "docker_restart_{{ ('leader' if inventory_hostname_short in __leaders else 'needed') if __docker_service.restart_needed else 'not_needed' }}"
      changed_when: false # a group in memory
      vars:
        __leaders: "{{ __swarm_health.nodes | default([]) | selectattr('leader') | map(attribute='hostname') | list }}"
      tags: *swarm

# What runs with the runtime package has its tag too: a new package restarts it.
- name: Install the registrar, which registers containers in Consul
  hosts: &nodes "{{ ['swarm_managers', 'agents'] | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  roles:
    - role: sutazai.platform.runtime
      when: __runtime_environment is undefined # once for each host and run
      tags: &registrar [agents, runtime, registrar]
    - role: sutazai.platform.registrar
      tags: *registrar

- name: Verify the registrar
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: registrar, verify_hosts: *nodes}
  tags: *registrar

# After the registrar: agents may move to a host that has just joined, and Consul has to find them there.
- name: Restart the reconfigured Docker daemons and verify the Swarm
  ansible.builtin.import_playbook: parts/restart/docker.yml
  vars:
    restart_spread: "{{ ansible_run_tags | intersect(['all', 'agents', 'agent']) | length == 0 }}" # otherwise the role agent does it
  when: __docker_service is defined # not while a node is down
  tags: *swarm

- name: Deploy the agents to the Swarm
  hosts: *nodes
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  # What one manager refuses for all shall not be half done by the others.
  any_errors_fatal: true
  roles:
    - role: sutazai.platform.agent
      tags: &agent [agents, agent]

- name: Verify the agents
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: agent, verify_hosts: "{{ groups['swarm_managers'] | default([]) }}"}
  tags: *agent
