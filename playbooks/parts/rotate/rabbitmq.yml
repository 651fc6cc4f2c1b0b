---
# Brings RabbitMQ's users to the inventory's passwords. Imported by rotate_secrets.yml. They are in the cluster's database: one node changes
# them for all, and no node is restarted. A user has one password; so the platform's own clients know the new one before the broker does, and the
# former one until it does.
- name: Prepare the workers and Flower for the new RabbitMQ passwords
  hosts: agents:flower:&rotate_secrets_rabbitmq
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Configure the RabbitMQ client with the old and the new password
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ item.role }}"
        tasks_from: rotate_accept
      loop:
        - {role: celery, group: agents}
        - {role: flower, group: flower}
      loop_control:
        label: "{{ item.role }}"
      when: item.group in group_names

- name: Rotate the RabbitMQ passwords
  hosts: rabbitmq:&rotate_secrets_rabbitmq
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Change the passwords and verify every RabbitMQ node
      ansible.builtin.include_role:
        name: sutazai.platform.rabbitmq
        tasks_from: rotate

- name: Switch the autoscaler, Flower and the workers to the new RabbitMQ passwords
  hosts: swarm_managers:flower:agents:&rotate_secrets_rabbitmq
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Remove the old password from the RabbitMQ client's configuration
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ item.role }}"
        tasks_from: rotate
      loop:
        - {role: autoscaler, group: swarm_managers}
        - {role: flower, group: flower}
        - {role: celery, group: agents}
      loop_control:
        label: "{{ item.role }}"
      when: item.group in group_names
