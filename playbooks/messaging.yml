---
# Deploys RabbitMQ on the group rabbitmq.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
- name: Check the hosts' Debian releases
  ansible.builtin.import_playbook: parts/check_releases.yml
  tags: [always]

- name: Install and configure RabbitMQ
  hosts: rabbitmq
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  roles:
    - role: sutazai.platform.rabbitmq
      tags: &rabbitmq [messaging, rabbitmq]
  post_tasks:
    - name: Find the RabbitMQ nodes that need a restart
      ansible.builtin.group_by:
        key: "rabbitmq_restart_{{ __rabbitmq_service.restart_needed | ternary('needed', 'not_needed') }}"
      changed_when: false # a group in memory
      tags: *rabbitmq

- name: Restart the reconfigured RabbitMQ nodes and verify RabbitMQ
  ansible.builtin.import_playbook: parts/restart/rabbitmq.yml
  tags: *rabbitmq
