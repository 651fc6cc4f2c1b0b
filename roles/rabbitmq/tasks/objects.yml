---
# Where the administrator's password is another one, it is set on a node's command line first.
- name: Create or update users, virtual hosts and policies
  sutazai.platform.rabbitmq_objects:
    url: "{{ __rabbitmq_management_url }}"
    other_urls: "{{ __rabbitmq_management_urls }}"
    username: "{{ rabbitmq_admin_user }}"
    password: "{{ rabbitmq_admin_password }}"
    ca_file: "{{ rabbitmq_tls_ca_file }}"
    bootstrap: true
    cluster_name: "{{ rabbitmq_cluster_name }}"
    default_queue_type: "{{ rabbitmq_default_queue_type }}"
    vhosts: "{{ rabbitmq_vhosts }}"
    accept_message_loss: "{{ rabbitmq_accept_message_loss }}"
    ignored_vhosts: "{{ __rabbitmq_application_vhosts }}"
    users: "{{ [__rabbitmq_administrator] + rabbitmq_users + __rabbitmq_client_users }}"
    absent_users: "{{ rabbitmq_absent_users }}"
    policies: "{{ rabbitmq_policies }}"
  run_once: true
