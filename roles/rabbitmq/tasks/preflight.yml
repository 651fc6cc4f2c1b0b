---
- name: Validate the RabbitMQ settings
  sutazai.platform.check_rules:
    role: rabbitmq

- name: Inspect the existing RabbitMQ data on this host
  sutazai.platform.rabbitmq_cluster_info:
    gather: [local]
    node: "{{ __rabbitmq_node }}"
    erlang_cookie: "{{ rabbitmq_erlang_cookie }}"
    home_directory: "{{ __rabbitmq_home }}"
  register: __rabbitmq_local

- name: Fail if the data or Erlang cookie belongs to another cluster
  ansible.builtin.assert:
    that: __rabbitmq_local.local.problems | length == 0
    fail_msg: "{{ __rabbitmq_local.local.problems | join('\n') }}"
    quiet: true
