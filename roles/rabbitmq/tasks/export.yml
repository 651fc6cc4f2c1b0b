---
- name: Read the RabbitMQ users, virtual hosts and policies
  sutazai.platform.rabbitmq_objects:
    url: "{{ __rabbitmq_management_url }}"
    other_urls: "{{ __rabbitmq_management_urls }}"
    username: "{{ rabbitmq_admin_user }}"
    password: "{{ rabbitmq_admin_password }}"
    ca_file: "{{ rabbitmq_tls_ca_file }}"
    ignored_vhosts: "{{ __rabbitmq_application_vhosts }}"
  check_mode: true
  register: __rabbitmq_objects
  run_once: true

- name: Read the exchanges, queues and bindings
  sutazai.platform.rabbitmq_topology:
    url: "{{ __rabbitmq_management_url }}"
    other_urls: "{{ __rabbitmq_management_urls }}"
    username: "{{ rabbitmq_admin_user }}"
    password: "{{ rabbitmq_admin_password }}"
    ca_file: "{{ rabbitmq_tls_ca_file }}"
    dead_letters: "{{ rabbitmq_dead_letters }}"
    ignore: "{{ rabbitmq_topology_ignore + [__rabbitmq_model_queues] }}"
    ignored_vhosts: "{{ __rabbitmq_application_vhosts }}"
  check_mode: true
  register: __rabbitmq_topology
  run_once: true

# Passwords can't be read back: each user's is to be added from where the secrets are kept.
- name: Export the RabbitMQ objects as role variables
  ansible.builtin.set_fact:
    rabbitmq_export:
      rabbitmq_vhosts: "{{ __rabbitmq_objects.objects.vhosts }}"
      # Nor those that come by themselves.
      rabbitmq_users: >-
        {{ __rabbitmq_objects.objects.users
           | rejectattr('name', 'in', [rabbitmq_admin_user] + __rabbitmq_client_users | map(attribute='name') | list) | list }}
      # The others come from rabbitmq_dead_letters and what goes with it.
      rabbitmq_policies: "{{ __rabbitmq_objects.objects.policies | rejectattr('name', 'in', __rabbitmq_own_policies) | list }}"
      rabbitmq_topology: "{{ __rabbitmq_topology.topology }}"
