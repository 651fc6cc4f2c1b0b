---
# Deploys the node exporters, Prometheus and Alertmanager (group monitoring), VictoriaMetrics and Grafana (groups of the same names), central logs
# (group logs) and tracing (group tracing). Every group is optional. The exporters come first, so that Prometheus raises no alert about them.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__skip_down_hosts: true}

- name: Install the node exporter on every host
  hosts: "{{ 'all' | sutazai.platform.existing_groups(groups) if groups['monitoring'] | default([]) else [] }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  roles:
    - role: sutazai.platform.exporter
      tags: [observability, monitoring, exporter]

- name: Install the PostgreSQL exporter
  hosts: "{{ 'postgresql' | sutazai.platform.existing_groups(groups) if groups['monitoring'] | default([]) else [] }}"
  become: true
  gather_facts: false
  roles:
    - role: sutazai.platform.exporter
      exporter_of: postgresql
      exporter_port: 9187 # the inventory's exporter_port is that of the node exporter
      exporter_url: >-
        host=/var/run/postgresql port={{ patroni_postgresql_port | default(platform_postgresql_port) | default(5432) }} user=sutazai_metrics
        dbname=postgres sslmode=disable
      tags: [observability, monitoring, exporter]

- name: Install Alertmanager and Prometheus
  hosts: "{{ 'monitoring' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  roles:
    - role: sutazai.platform.alertmanager
      tags: [observability, monitoring, alertmanager]
    - role: sutazai.platform.prometheus
      tags: [observability, monitoring, prometheus]

- name: Verify the node exporters
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: exporter, verify_hosts: "{{ groups['all'] if groups['monitoring'] | default([]) else [] }}"}
  tags: [observability, monitoring, exporter]

- name: Verify Prometheus
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: prometheus, verify_hosts: "{{ groups['monitoring'] | default([]) }}"}
  tags: [observability, monitoring, prometheus]

- name: Verify Alertmanager
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: alertmanager, verify_hosts: "{{ groups['monitoring'] | default([]) }}"}
  tags: [observability, monitoring, alertmanager]

- name: Deploy VictoriaMetrics
  ansible.builtin.import_playbook: parts/converge.yml
  vars: {converge_role: victoriametrics, converge_layer: observability, converge_group: victoriametrics, converge_restart: false}

- name: Deploy Grafana
  ansible.builtin.import_playbook: parts/converge.yml
  vars: {converge_role: grafana, converge_layer: observability, converge_group: grafana, converge_restart: false}

- name: Install VictoriaLogs
  hosts: "{{ 'logs' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  roles:
    - role: sutazai.platform.victorialogs
      tags: [observability, logs, victorialogs]

- name: Verify VictoriaLogs
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: victorialogs, verify_hosts: "{{ groups['logs'] | default([]) }}"}
  tags: [observability, logs, victorialogs]

- name: Install the log shipper on every host
  hosts: "{{ 'all' | sutazai.platform.existing_groups(groups) if groups['logs'] | default([]) else [] }}"
  become: true
  gather_facts: false
  roles:
    - role: sutazai.platform.log_shipper
      tags: [observability, logs, log_shipper]

- name: Verify the log shippers
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: log_shipper, verify_hosts: "{{ groups['all'] if groups['logs'] | default([]) else [] }}"}
  tags: [observability, logs, log_shipper]

# Jaeger comes first, because the collector exports traces to it.
- name: Install Jaeger and the OpenTelemetry Collector
  hosts: "{{ 'tracing' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  roles:
    - role: sutazai.platform.jaeger
      tags: [observability, tracing, jaeger]
    - role: sutazai.platform.otel_collector
      tags: [observability, tracing, otel_collector]

- name: Verify Jaeger
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: jaeger, verify_hosts: "{{ groups['tracing'] | default([]) }}"}
  tags: [observability, tracing, jaeger]

- name: Verify the OpenTelemetry Collector
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: otel_collector, verify_hosts: "{{ groups['tracing'] | default([]) }}"}
  tags: [observability, tracing, otel_collector]
