---
- name: Install nftables
  ansible.builtin.import_tasks: install.yml
  tags: [application_network, application_network_install]
- name: Configure the applications' networks
  ansible.builtin.import_tasks: configure.yml
  tags: [application_network, application_network_configure]
