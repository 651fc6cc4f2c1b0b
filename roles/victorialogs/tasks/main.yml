---
- name: Validate the VictoriaLogs settings
  ansible.builtin.import_tasks: preflight.yml
  tags: [victorialogs, victorialogs_preflight]
- name: Install VictoriaLogs
  ansible.builtin.import_tasks: install.yml
  tags: [victorialogs, victorialogs_install]
- name: Configure VictoriaLogs
  ansible.builtin.import_tasks: configure.yml
  tags: [victorialogs, victorialogs_configure]
- name: Start and enable VictoriaLogs
  ansible.builtin.import_tasks: service.yml
  tags: [victorialogs, victorialogs_service]
- name: Register VictoriaLogs in Consul
  ansible.builtin.include_tasks:
    file: register.yml
    apply: {tags: [victorialogs, victorialogs_register]}
  tags: [victorialogs, victorialogs_register]
