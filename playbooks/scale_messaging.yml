---
# Scales RabbitMQ. New hosts in the group rabbitmq join. Hosts in rabbitmq_removed leave, even if they are down.
# The playbook is idempotent: if it is interrupted, run it again.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
- name: Check the hosts' Debian releases
  ansible.builtin.import_playbook: parts/check_releases.yml
  tags: [always]

- name: Allow the new members in every firewall
  ansible.builtin.import_playbook: firewall.yml
  when: __firewall_updated is not defined

- name: Add the new RabbitMQ nodes
  ansible.builtin.import_playbook: messaging.yml

- name: Remove nodes from RabbitMQ
  hosts: rabbitmq
  become: true
  tasks:
    - name: Remove the nodes in rabbitmq_removed from the cluster
      ansible.builtin.include_role:
        name: sutazai.platform.rabbitmq
        tasks_from: scale_in
      when: groups['rabbitmq_removed'] | default([]) | length > 0

# A host that is gone for good can't be reached, which is no failure here: the cluster has forgotten its node.
- name: Stop RabbitMQ on the removed hosts
  hosts: "{{ 'rabbitmq_removed' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: false
  ignore_unreachable: true
  tasks:
    - name: Test the connection to the host
      ansible.builtin.ping:
      register: __scale_ping
    - name: Stop and disable RabbitMQ
      ansible.builtin.include_role:
        name: sutazai.platform.rabbitmq
        tasks_from: retire
      when: __scale_ping.ping is defined
