---
- name: Validate the firewall settings
  ansible.builtin.import_tasks: preflight.yml
  tags: [firewall, firewall_preflight, firewall_install, firewall_configure] # the other steps need its result
- name: Install nftables
  ansible.builtin.import_tasks: install.yml
  tags: [firewall, firewall_install]
- name: Configure the firewall
  ansible.builtin.import_tasks: configure.yml
  tags: [firewall, firewall_configure]
