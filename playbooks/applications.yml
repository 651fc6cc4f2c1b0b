---
# Deploys the services in the variable `applications`, with their stores, networks and proxies. Does nothing without that variable.
# The edge's routes come from gateway.yml. See docs/run/deploy.md.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Deploy the applications' stores
  ansible.builtin.import_playbook: parts/applications/stores.yml
- name: Deploy the applications' services
  ansible.builtin.import_playbook: parts/applications/services.yml
