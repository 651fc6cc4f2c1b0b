---
- name: Install restic
  ansible.builtin.import_tasks: install.yml
- name: Configure the applications' backups
  ansible.builtin.import_tasks: configure.yml
- name: Start the repository and the timers
  ansible.builtin.import_tasks: service.yml
