---
# Same as playbooks/restore.yml -e restore_component=consul. Only in a checkout: if installed, this folder would hide sutazai.platform.restore.
- name: Validate the restore options and the controller's keys
  ansible.builtin.import_playbook: ../parts/restore/options.yml
  vars: {__restore_only: consul}

- name: Restore Consul
  ansible.builtin.import_playbook: ../parts/restore.yml
  vars: {__restore_only: consul}

- name: Reissue the agents' tokens and verify Consul
  ansible.builtin.import_playbook: ../discovery.yml
