---
# Same as playbooks/restore.yml -e restore_component=chroma. Only in a checkout: if installed, this folder would hide sutazai.platform.restore.
- name: Validate the restore options and the controller's keys
  ansible.builtin.import_playbook: ../parts/restore/options.yml
  vars: {__restore_only: chroma}

- name: Restore Chroma
  ansible.builtin.import_playbook: ../parts/restore.yml
  vars: {__restore_only: chroma}
