---
- name: Read the applications' plan
  ansible.builtin.import_tasks: plan.yml
- name: Provide the applications' files and images
  ansible.builtin.import_tasks: install.yml
- name: Deploy the applications' services
  ansible.builtin.import_tasks: service.yml
