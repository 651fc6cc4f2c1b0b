---
- name: Validate the Fabio settings
  ansible.builtin.import_tasks: preflight.yml
  tags: [fabio, fabio_preflight]
- name: Install Fabio
  ansible.builtin.import_tasks: install.yml
  tags: [fabio, fabio_install]
- name: Create Fabio's Consul ACL token
  ansible.builtin.import_tasks: cluster.yml
  tags: [fabio, fabio_configure]
- name: Set up the proxy for Fabio's Consul queries
  ansible.builtin.include_tasks:
    file: consul.yml
    apply: {tags: [fabio, fabio_configure]}
  tags: [fabio, fabio_configure]
- name: Configure Fabio
  ansible.builtin.import_tasks: configure.yml
  tags: [fabio, fabio_configure]
- name: Start Fabio
  ansible.builtin.import_tasks: service.yml
  tags: [fabio, fabio_service]
- name: Route the applications' requests through the relay
  ansible.builtin.include_tasks:
    file: applications.yml
    apply: {tags: [fabio, fabio_configure]}
  when: __fabio_has_applications and not ansible_check_mode
  tags: [fabio, fabio_configure]
- name: Register Fabio in Consul
  ansible.builtin.include_tasks:
    file: register.yml
    apply: {tags: [fabio, fabio_register]}
  tags: [fabio, fabio_register]
