---
- name: Read the applications' stores
  ansible.builtin.import_tasks: plan.yml
  tags: [application_proxy]
- name: Configure the store proxy
  ansible.builtin.import_tasks: configure.yml
  tags: [application_proxy]
