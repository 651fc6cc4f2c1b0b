---
# Restores the downloaded stores other than Consul and PostgreSQL. With __restore_check_only, only their checks run.
- name: Restore RabbitMQ
  ansible.builtin.import_playbook: restore.yml
  vars: {__store: rabbitmq}
- name: Restore Redis
  ansible.builtin.import_playbook: restore.yml
  vars: {__store: redis}
- name: Restore Chroma
  ansible.builtin.import_playbook: restore.yml
  vars: {__store: chroma}
- name: Restore Neo4j
  ansible.builtin.import_playbook: restore.yml
  vars: {__store: neo4j}
