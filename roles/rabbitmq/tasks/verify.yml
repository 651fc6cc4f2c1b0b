---
- name: Query the cluster health
  sutazai.platform.rabbitmq_cluster_info:
    nodes: "{{ __rabbitmq_nodes }}"
    leaving_nodes: "{{ __rabbitmq_removed_nodes }}"
    node: "{{ __rabbitmq_node }}"
    url: "{{ __rabbitmq_management_url }}"
    other_urls: "{{ __rabbitmq_management_urls }}"
    username: "{{ rabbitmq_admin_user }}"
    password: "{{ rabbitmq_admin_password }}"
    ca_file: "{{ rabbitmq_tls_ca_file }}"
    quorum_group_size: "{{ rabbitmq_quorum_group_size }}"
    wait_seconds: "{{ ansible_check_mode | ternary(0, rabbitmq_health_timeout_seconds) }}"
  register: __rabbitmq_health

- name: Fail if the cluster is unhealthy
  ansible.builtin.assert:
    that: __rabbitmq_health.healthy
    fail_msg: "{{ __rabbitmq_health.problems | join('\n') }}"
    quiet: true
  when: __rabbitmq_health.local.installed or not ansible_check_mode

- name: Compare the live topology with rabbitmq_topology
  ansible.builtin.import_tasks: topology.yml
  check_mode: true
  when: __rabbitmq_health.source == 'api'

- name: Fail if the live topology differs from rabbitmq_topology
  ansible.builtin.assert:
    that: __missing | length == 0
    fail_msg: |-
      The live topology differs from rabbitmq_topology. Run sutazai.platform.messaging to apply these changes:
      {{ __missing | join('\n') }}
    quiet: true
  vars:
    # Not what only a later release of this collection has added.
    __missing: "{{ __rabbitmq_topology.changes | difference(__rabbitmq_topology.refinements) }}"
  when: __rabbitmq_topology.changes is defined and not ansible_check_mode
