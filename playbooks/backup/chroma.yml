---
# Same as playbooks/backup.yml -e backup_component=chroma. Only in a checkout: if installed, this folder would hide sutazai.platform.backup.
- name: Check the controller's keys
  ansible.builtin.import_playbook: ../parts/check_keys.yml
  vars: {__guard_record: false}

- name: Back up Chroma
  ansible.builtin.import_playbook: ../parts/backup.yml
  vars: {__backup_only: chroma}
