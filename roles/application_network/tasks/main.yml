---
- name: Validate the applications' networks
  ansible.builtin.import_tasks: preflight.yml
  tags: [application_network, application_network_preflight, application_network_install, application_network_configure] # the other steps need its result
- name: Install nftables
  ansible.builtin.import_tasks: install.yml
  tags: [application_network, application_network_install]
- name: Configure the applications' networks
  ansible.builtin.import_tasks: configure.yml
  tags: [application_network, application_network_configure]
