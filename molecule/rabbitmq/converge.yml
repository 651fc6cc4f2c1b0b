---
- name: Form the RabbitMQ cluster
  hosts: rabbitmq
  become: true
  roles:
    - sutazai.platform.rabbitmq
