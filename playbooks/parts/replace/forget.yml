---
# Consul keeps a failed member's name, and counts the member in its quorum, until the member is removed.
- name: Remove the old machine from Consul
  hosts: "{{ (groups['consul_servers'] | default([])) | difference([replace_host | default('')]) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    __alive: "{{ hostvars[replace_host].__replace_agent.changed }}"
    # What the others of each cluster, asked above, hear of it.
    __missing: >-
      {%- set missing = [] -%}
      {%- set groups_of_it = hostvars[replace_host].group_names -%}
      {%- for group in groups_of_it if group in ['consul_servers', 'rabbitmq', 'redis', 'postgresql'] -%}
      {%- set asked = hostvars[groups[group] | difference([replace_host]) | first] -%}
      {%- if group == 'consul_servers' -%}
        {%- set serves = replace_host.split('.')[0] in asked.__consul_info.servers | map(attribute='name') -%}
      {%- elif group == 'rabbitmq' -%}
        {%- set serves = 'rabbit@' ~ replace_host.split('.')[0] in asked.__rabbitmq_health.nodes_running -%}
      {%- elif group == 'redis' -%}
        {%- set serves = replace_host not in asked.__redis_spare.unreachable_members + asked.__redis_spare.failed_members -%}
      {%- else -%}
        {%- set serves = asked.__patroni_health.members | selectattr('name', 'eq', replace_host) | selectattr('reachable') | list | length > 0 -%}
      {%- endif -%}
      {%- set _ = missing.append(group) if not serves -%}
      {%- endfor -%}
      {{ missing }}
  tasks:
    - name: Fail if the host is still a healthy cluster member
      ansible.builtin.assert:
        that: not __alive or __missing | length > 0
        quiet: true
        fail_msg: >-
          {{ replace_host }} is still a healthy member of all its clusters. Nothing was changed.
          To replace the machine, first run sutazai.platform.drain_host and
          switch it off. Then start the new machine and run this playbook again. To resume an interrupted replacement, run sutazai.platform.site.
      run_once: true # noqa: run-once[task] the same for all
    - name: Report that the new machine has already joined Consul
      ansible.builtin.debug:
        msg: >-
          {{ replace_host }} is the new machine and already runs Consul, so it is not removed from Consul. It has not yet joined these clusters:
          {{ __missing | join(', ') }}.
      run_once: true # noqa: run-once[task] only says something
      when: __alive
    - name: Wait until Consul marks the old machine as failed
      sutazai.platform.consul_cluster_info:
        token: "{{ platform_consul_management_token }}"
      register: __replace_members
      until: replace_host.split('.')[0] not in __replace_members.members.alive
      retries: 60
      delay: 1
      when: not __alive
    - name: Remove the old machine from Consul's members
      ansible.builtin.include_role:
        name: sutazai.platform.consul
        tasks_from: scale_in
      vars:
        consul_servers: "{{ groups['consul_servers'] | difference([replace_host]) }}"
        consul_removed_servers: ["{{ replace_host }}"]
        consul_replacing: true
      when: not __alive

# The new machine joins with a new node ID. With the old manager still counted, three running managers would tolerate no failure.
- name: Remove the old machine from the Swarm
  hosts: "{{ (groups['swarm_managers'] | default([]) | reject('eq', replace_host | default('')) | list)[:1] }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    __taken: "{{ groups['all'] | difference([replace_host]) | map('extract', hostvars, 'platform_address') | list }}"
    __by_name: "{{ __replace_managers.nodes | selectattr('hostname', 'eq', replace_host.split('.')[0]) | map(attribute='address') | list }}"
  tasks:
    - name: Remove the Swarm node that has the host's address or name
      sutazai.platform.recovery_step:
        address: "{{ platform_address }}"
        cluster: swarm_managers
        action: forget
        arguments:
          addresses: "{{ __by_name | union([hostvars[replace_host].platform_address]) | difference(__taken) | sort }}"
      when: hostvars[replace_host].__replace_swarm.local.state | default('') == 'inactive'
