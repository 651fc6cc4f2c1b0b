---
- name: Inject the fault
  ansible.builtin.include_tasks: platform_inject.yml
  when: __failover_step.fault is defined

- name: Wait until all of the probe's requests succeed
  sutazai.platform.failover_probe:
    state: steady
    fault: >-
      {{ dict(label=__failover_step.label, names=__failover_step.names, injected_at=__failover_injected.injected_at,
              undone_at=__failover_injected.undone_at, restarted=__failover_injected.restarted) if __failover_step.fault is defined else omit }}
  delegate_to: "{{ __failover_prober }}"
  become: "{{ __failover_prober != 'localhost' }}"
  register: __failover_steady

- name: Print the figures of the fault
  sutazai.platform.display_text:
    lines: "{{ __failover_steady.lines + [__failover_steady.problem] | select }}"
  failed_when: __failover_steady.problem | length > 0

- name: Wait until the stopped host is reachable again
  ansible.builtin.wait_for_connection:
    timeout: "{{ failover_recovery_timeout_seconds }}"
  delegate_to: "{{ __failover_step.host | default(inventory_hostname) }}"
  when: __failover_step.power_on is defined

# A node that was frozen passes its Consul check until it is restarted to rejoin.
- name: Wait until RabbitMQ has all nodes and no partition
  ansible.builtin.command:
    argv: [rabbitmqctl, --quiet, --timeout, "30", cluster_status, --formatter, json]
  delegate_to: "{{ groups['rabbitmq'] | default([]) | first | default(inventory_hostname) }}"
  register: __failover_brokers
  until: >-
    __failover_brokers.rc == 0 and (__failover_brokers.stdout | from_json).partitions | length == 0
    and (__failover_brokers.stdout | from_json).running_nodes | length >= groups['rabbitmq'] | length
  retries: "{{ failover_recovery_timeout_seconds | int // 5 }}"
  delay: 5
  changed_when: false # reads only
  when: groups['rabbitmq'] | default([]) | length > 1

# A node can need two minutes to reconnect. Its containers serve until then, but Swarm has already replaced them.
- name: Wait until all Swarm nodes are ready
  ansible.builtin.command:
    argv: [docker, node, ls, --format, "{{ '{{.Hostname}}: {{.Status}} {{.ManagerStatus}}' }}"]
  delegate_to: "{{ groups['swarm_managers'] | default([]) | first | default(inventory_hostname) }}"
  register: __failover_nodes
  until: "__failover_nodes.rc == 0 and __failover_nodes.stdout_lines | reject('search', ': Ready ?(Leader|Reachable)?$') | length == 0"
  retries: "{{ failover_recovery_timeout_seconds | int // 5 }}"
  delay: 5
  changed_when: false # reads only
  when: groups['swarm_managers'] | default([]) | length > 0

# Requests also succeed while one member is down.
- name: Wait until Consul lists all members as healthy
  sutazai.platform.failover_members_info:
    url: "{{ failover_consul_url }}"
    token: "{{ failover_consul_management_token }}"
    expected: "{{ __failover_baseline if __failover_step.fault is defined else {} }}"
    wait_seconds: "{{ failover_recovery_timeout_seconds }}"
  delegate_to: "{{ groups['consul_servers'][0] }}"
  register: __failover_registered

- name: Record the members before the first fault
  ansible.builtin.set_fact:
    __failover_baseline: "{{ __failover_registered.members }}"
  when: __failover_step.fault is undefined
