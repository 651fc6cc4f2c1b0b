---
# Replaces a dead host with a new machine. Keep the host's inventory name, because the clusters identify members by name, and update its addresses if
# they have changed. The playbook is idempotent: if it is interrupted, run it again. For a machine with a different name, use scale.yml.
#   -e replace_host=redis-3  required: the host's inventory name
- name: Validate the replacement options
  hosts: localhost
  connection: local
  gather_facts: false
  become: false
  tasks:
    - name: Validate replace_host
      ansible.builtin.assert:
        that: __problem == ''
        quiet: true
        fail_msg: "replace_host is {{ __problem }}. Nothing was changed."
      vars:
        __removed: "{{ hostvars[replace_host].group_names | select('match', '.*_removed$') | join(', ') }}"
        __problem: >-
          {{ 'not set. Pass the host name with -e replace_host=HOST' if replace_host is not defined
             else "'" ~ replace_host ~ "', which is not in the inventory. Pass an inventory host name" if replace_host not in groups['all']
             else "'" ~ replace_host ~ "', which is in " ~ __removed ~ '. Remove the host from that group, or run scale.yml' if __removed else '' }}

- name: Connect to the new machine
  hosts: "{{ replace_host | default('localhost') }}"
  gather_facts: false
  ignore_unreachable: true
  tasks:
    - name: Test the connection to the host
      ansible.builtin.ping:
      register: __replace_ping
    - name: Fail if the new machine is unreachable
      ansible.builtin.assert:
        that: __replace_ping.ping is defined
        quiet: true
        fail_msg: >-
          {{ inventory_hostname }} is unreachable over SSH: {{ __replace_ping.msg | default('no response.') }} Start the new machine at the address in
          the inventory, and add its host key to known_hosts. Nothing was changed.
    # Asked on the machine itself: for some seconds the others take one that has died for alive, and the new one has its address.
    - name: Check whether a Consul agent runs on the machine
      sutazai.platform.clustered_service:
        name: consul
        state: stopped
      become: true
      check_mode: true
      register: __replace_agent
    - name: Clear the cached facts of the old machine
      ansible.builtin.meta: clear_facts

- name: Verify that the clusters are healthy without the host
  ansible.builtin.import_playbook: parts/drain/others.yml

# Gossip lets nobody have the name of a member that has just failed, and Raft counts on the old machine until it is told.
- name: Remove the old machine from Consul
  hosts: "{{ (groups['consul_servers'] | default([])) | difference([replace_host | default('')]) }}"
  become: true
  gather_facts: false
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
          {{ replace_host }} is still a healthy member of all its clusters. Nothing was changed. To replace the machine, first run playbooks/drain_host.yml and
          switch it off. Then start the new machine and run this playbook again. To resume an interrupted replacement, run site.yml.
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

# A RabbitMQ node of that name without data joins anew, a Redis node without data at that address takes the place of the one that is lost,
# a PostgreSQL member is made from the leader.
- name: Deploy and verify the new machine
  ansible.builtin.import_playbook: ../site.yml
  vars:
    qdrant_replace_member: "{{ replace_host }}"
