---
# Deploys the container image registry on the group registry and publishes its images. Run it before agents.yml. Does nothing if that group is empty.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__skip_down_hosts: true}

- name: Deploy the image registry
  ansible.builtin.import_playbook: parts/converge.yml
  vars: {converge_role: registry, converge_layer: registry, converge_group: registry, converge_restart: false}
