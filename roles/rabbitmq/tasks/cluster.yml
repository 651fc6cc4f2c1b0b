---
- name: Join the RabbitMQ nodes into one cluster
  sutazai.platform.rabbitmq_cluster:
    nodes: "{{ __rabbitmq_nodes }}"
    url: "{{ __rabbitmq_management_url }}"
    other_urls: "{{ __rabbitmq_management_urls }}"
    username: "{{ rabbitmq_admin_user }}"
    password: "{{ rabbitmq_admin_password }}"
    ca_file: "{{ rabbitmq_tls_ca_file }}"
  run_once: true
  when: __rabbitmq_service.installed

- name: Configure RabbitMQ users, virtual hosts and policies
  ansible.builtin.import_tasks: objects.yml
  when: __rabbitmq_service.installed

- name: Declare the RabbitMQ topology
  ansible.builtin.import_tasks: topology.yml
  when: __rabbitmq_service.installed

# A queue that somebody declared while a node was missing, or before it joined, has no member there.
- name: Add missing replicas to the quorum queues
  sutazai.platform.rabbitmq_queue_members:
    url: "{{ __rabbitmq_management_url }}"
    other_urls: "{{ __rabbitmq_management_urls }}"
    username: "{{ rabbitmq_admin_user }}"
    password: "{{ rabbitmq_admin_password }}"
    ca_file: "{{ rabbitmq_tls_ca_file }}"
    nodes: "{{ __rabbitmq_nodes }}"
    group_size: "{{ rabbitmq_quorum_group_size }}"
  run_once: true
  when: __rabbitmq_service.installed

- name: Register RabbitMQ in Consul
  ansible.builtin.import_tasks: register.yml
