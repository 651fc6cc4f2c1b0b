---
# Registers the services in envoy_sidecars in the service mesh and runs their Envoy sidecars on the group mesh. Does nothing if that group is empty.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__skip_down_hosts: true}

- name: Deploy the Envoy sidecars
  ansible.builtin.import_playbook: parts/converge.yml
  vars: {converge_role: envoy, converge_layer: mesh, converge_group: mesh}
