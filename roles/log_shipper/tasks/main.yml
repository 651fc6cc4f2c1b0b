---
- name: Validate the log shipper's settings
  ansible.builtin.import_tasks: preflight.yml
  tags: [log_shipper, log_shipper_preflight]
- name: Install rsyslog
  ansible.builtin.import_tasks: install.yml
  tags: [log_shipper, log_shipper_install]
- name: Configure the log shipper
  ansible.builtin.import_tasks: configure.yml
  tags: [log_shipper, log_shipper_configure]
- name: Start and enable the log shipper
  ansible.builtin.import_tasks: service.yml
  tags: [log_shipper, log_shipper_service]
