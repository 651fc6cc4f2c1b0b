---
# For one host at a time: the playbook runs it on clients that are to be servers and on members that aren't serving first, then on
# followers, then on the leader.
- name: Check Consul cluster health before the restart
  sutazai.platform.consul_cluster_info:
    url: "{{ __consul_url }}"
    token: "{{ consul_management_token if __consul_server else omit }}"
    node: "{{ __consul_node if __consul_server else omit }}"
    expected_servers: "{{ __consul_server_nodes if __consul_server else [] }}"
    minimum_failure_tolerance: "{{ (consul_servers | length - 1) // 2 if __consul_server else 0 }}"
    wait_seconds: "{{ 30 if __consul_server and not ansible_check_mode else 0 }}"
  register: __consul_before

- name: Fail if the Consul cluster cannot tolerate a server restart
  ansible.builtin.assert:
    that: __consul_before.healthy or not __consul_before.reachable or not __consul_server or __consul_joining
    quiet: true
    fail_msg: >-
      Consul on {{ inventory_hostname }} was not restarted because the cluster is unhealthy: {{ __consul_before.problems | join(' ') }} The restart is
      still pending. Fix the cluster and run the playbook again.

- name: Transfer Consul leadership to another server
  ansible.builtin.include_tasks: step_down.yml
  when: __consul_before.is_leader

- name: Activate the target Consul version
  ansible.builtin.include_tasks: binary.yml
  when: __consul_replace | default(false)

- name: Restart Consul
  sutazai.platform.clustered_service:
    name: consul
    state: restarted

- name: Wait until the Consul agent and cluster are healthy
  ansible.builtin.include_tasks: verify.yml
  when: not __consul_joining # the others may be joining, too

# Until then, this host's services get no traffic, and a restart of the next host would take more instances away.
- name: Wait until the catalog has the results of the host's health checks
  sutazai.platform.consul_cluster_info:
    url: "{{ __consul_url }}"
    token_file: "{{ __consul_configuration }}/tokens.json"
    node: "{{ __consul_node }}"
    synchronized_checks: true
    wait_seconds: "{{ consul_wait_seconds | int + 60 }}"
  register: __consul_checks
  when: not __consul_joining and not ansible_check_mode

# Not an error, because a service of your own can have a check with a longer interval.
- name: Warn about health checks that have no result in the catalog
  ansible.builtin.debug:
    msg: "WARNING: services on {{ inventory_hostname }} may get no traffic yet. {{ __consul_checks.problems | join(' ') }}"
  when: __consul_checks.problems | default([]) | length > 0
