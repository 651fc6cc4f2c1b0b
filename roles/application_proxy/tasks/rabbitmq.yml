---
- name: Read the applications' stores
  ansible.builtin.import_tasks: plan.yml

- name: Check whether RabbitMQ is installed
  ansible.builtin.stat:
    path: /etc/rabbitmq/rabbitmq.conf
    get_checksum: false
  register: __application_proxy_broker
  run_once: true
  when: ansible_check_mode

- name: Manage the applications' RabbitMQ virtual hosts and users
  sutazai.platform.rabbitmq_objects:
    url: "{{ application_proxy_rabbitmq_urls | first }}"
    other_urls: "{{ application_proxy_rabbitmq_urls[1:] }}"
    username: "{{ application_proxy_rabbitmq_admin_user }}"
    password: "{{ application_proxy_rabbitmq_admin_password }}"
    ca_file: "{{ application_proxy_tls_ca_file }}"
    vhosts: "{{ __application_proxy_rabbitmq_objects.vhosts }}"
    users: "{{ __application_proxy_rabbitmq_objects.users }}"
    policies: "{{ __application_proxy_rabbitmq_objects.policies }}"
    on_node: true
  run_once: true
  when:
    - __application_proxy_rabbitmq_objects.vhosts | length > 0
    - __application_proxy_broker is skipped or __application_proxy_broker.stat.exists
