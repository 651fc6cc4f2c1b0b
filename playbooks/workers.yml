---
# Deploys the Celery workers (group agents), the autoscaler (all Swarm nodes) and Flower (group flower). Needs RabbitMQ and Redis.
# All three also have the tag runtime, because a new runtime package restarts them.
- name: Check the stores that lack a member
  ansible.builtin.import_playbook: parts/check_skipped_stores.yml
  vars: {__skip_down_hosts: true}

- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Deploy the workers
  ansible.builtin.import_playbook: parts/workers/celery.yml
- name: Deploy the autoscaler and Flower
  ansible.builtin.import_playbook: parts/workers/supervision.yml
