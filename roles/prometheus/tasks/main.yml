---
- name: Validate the Prometheus settings
  ansible.builtin.import_tasks: preflight.yml
  tags: [prometheus, prometheus_preflight]
- name: Install Prometheus
  ansible.builtin.import_tasks: install.yml
  tags: [prometheus, prometheus_install]
# It brings the token that Prometheus reads the list of services with.
- name: Register Prometheus in Consul
  ansible.builtin.include_tasks:
    file: register.yml
    apply: {tags: [prometheus, prometheus_register]}
  tags: [prometheus, prometheus_register]
- name: Install the blackbox exporter
  ansible.builtin.include_tasks:
    file: probe.yml
    apply: {tags: [prometheus, prometheus_configure]}
  when: prometheus_probe_urls | length > 0
  tags: [prometheus, prometheus_configure]
- name: Configure Prometheus
  ansible.builtin.import_tasks: configure.yml
  tags: [prometheus, prometheus_configure]
- name: Start and enable Prometheus
  ansible.builtin.import_tasks: service.yml
  tags: [prometheus, prometheus_service]
