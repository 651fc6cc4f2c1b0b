---
# Deploys Fabio, which routes requests from the gateways to the agents, on the group fabio. Does nothing if that group is empty.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__skip_down_hosts: true}

- name: Deploy Fabio
  ansible.builtin.import_playbook: parts/converge.yml
  vars: {converge_role: fabio, converge_layer: fabio, converge_group: fabio}
