---
- name: Load the variables for this Debian release
  ansible.builtin.include_vars: "debian-{{ ansible_facts['distribution_major_version'] }}.yml"
- name: Validate the PgBouncer settings
  ansible.builtin.import_tasks: preflight.yml
- name: Install PgBouncer
  ansible.builtin.import_tasks: install.yml
- name: Configure PgBouncer
  ansible.builtin.import_tasks: configure.yml
- name: Start PgBouncer
  ansible.builtin.import_tasks: service.yml
- name: Set up authentication and register the Consul services
  ansible.builtin.import_tasks: cluster.yml
- name: Set up PgBouncer's watchdog
  ansible.builtin.import_tasks: watchdog.yml
