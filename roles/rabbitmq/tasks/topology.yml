---
# Included by cluster.yml, which declares, and in check mode by verify.yml, which compares.
- name: Reconcile exchanges, queues and bindings with rabbitmq_topology
  sutazai.platform.rabbitmq_topology:
    url: "{{ __rabbitmq_management_url }}"
    other_urls: "{{ __rabbitmq_management_urls }}"
    username: "{{ rabbitmq_admin_user }}"
    password: "{{ rabbitmq_admin_password }}"
    ca_file: "{{ rabbitmq_tls_ca_file }}"
    nodes: "{{ __rabbitmq_nodes }}"
    exchanges: "{{ rabbitmq_topology.exchanges | default([]) }}"
    queues: "{{ __rabbitmq_queues }}"
    partitions: "{{ rabbitmq_topology.partitions | default([]) }}"
    dead_letters: "{{ rabbitmq_dead_letters }}"
    dead_letters_max_bytes: "{{ rabbitmq_dead_letters_max_bytes }}"
    dead_letters_max_messages: "{{ rabbitmq_dead_letters_max_messages }}"
    dead_letters_expiry_seconds: "{{ rabbitmq_dead_letters_expiry_seconds }}"
    vhosts: "{{ __rabbitmq_present_vhosts }}"
    delivery_limit: "{{ rabbitmq_delivery_limit }}"
    mirrored: "{{ rabbitmq_mirrored_queues }}"
    group_size: "{{ rabbitmq_quorum_group_size }}"
    ignore: "{{ rabbitmq_topology_ignore }}"
    accept_message_loss: "{{ rabbitmq_accept_message_loss }}"
    ignored_vhosts: "{{ __rabbitmq_application_vhosts }}"
  register: __rabbitmq_topology
  run_once: true
