---
__prometheus_configuration: /etc/prometheus
__prometheus_settings_file: "{{ __prometheus_configuration }}/platform.yml"
__prometheus_web_file: "{{ __prometheus_configuration }}/web.yml"
__prometheus_rules_directory: "{{ __prometheus_configuration }}/rules"
__prometheus_password_file: "{{ __prometheus_configuration }}/password"
__prometheus_store_password_file: "{{ __prometheus_configuration }}/store-password"
__prometheus_token_file: "{{ __prometheus_configuration }}/consul-token"
__prometheus_targets_file: /var/lib/prometheus/consul-targets.json
__prometheus_checks: 127.0.0.1:9107
__prometheus_targets_program: /usr/local/lib/sutazai/consul-targets
__prometheus_targets_unit: /etc/systemd/system/prometheus-targets.service
__prometheus_drop_in: /etc/systemd/system/prometheus.service.d/sutazai.conf
__prometheus_host: "{{ '[' ~ prometheus_address ~ ']' if ':' in prometheus_address else prometheus_address }}"
__prometheus_url: "https://{{ __prometheus_host }}:{{ prometheus_port }}"
# As in the role registry: the same password has the same hash at each run.
__prometheus_salt: "{{ (platform_name ~ '/' ~ inventory_hostname ~ '/' ~ prometheus_user) | hash('sha256') | truncate(21, true, '') ~ '.' }}"
__prometheus_web_settings:
  tls_server_config: {cert_file: "{{ prometheus_tls_cert_file }}", key_file: "{{ prometheus_tls_key_file }}", min_version: TLS12}
  basic_auth_users: "{{ {prometheus_user: prometheus_password | sutazai.platform.bcrypt_hash(salt=__prometheus_salt, rounds=8)} }}"

__prometheus_tls:
  ca_file: "{{ prometheus_tls_ca_file }}"
  cert_file: "{{ prometheus_tls_cert_file }}"
  key_file: "{{ prometheus_tls_key_file }}"
# Consul calls a host by its short name, and so do all jobs.
__prometheus_static: >-
  {%- set jobs = {} -%}
  {%- for job, hosts, port in [('prometheus', prometheus_members, prometheus_port), ('consul', prometheus_hosts, 8501),
                               ('hosts', prometheus_hosts, exporter_port | default(9100)),
                               ('probe', prometheus_members, __prometheus_probe_port),
                               ('postgresql', groups['postgresql'] | default([]), 9187),
                               ('victoriametrics', groups['victoriametrics'] | default([]),
                                prometheus_stores | map('regex_replace', '^.*:', '') | first | default('8428'))] -%}
  {%- set targets = [] -%}
  {%- for host in hosts -%}
  {%- set address = hostvars[host].platform_address -%}
  {%- set _ = targets.append({'targets': [('[' ~ address ~ ']' if ':' in address else address) ~ ':' ~ port],
      'labels': {'host': hostvars[host].inventory_hostname_short}}) -%}
  {%- endfor -%}
  {%- set _ = jobs.update({job: targets}) -%}
  {%- endfor -%}
  {{ jobs }}
# All that the role exporter has but systemd.
__prometheus_collectors: [cpu, diskstats, filefd, filesystem, loadavg, meminfo, netdev, pressure, stat, time, timex, uname, vmstat]
__prometheus_discovery: [{files: ["{{ __prometheus_targets_file }}"]}]
__prometheus_settings:
  global:
    scrape_interval: "{{ prometheus_interval_seconds | int }}s"
    scrape_timeout: 5s
    evaluation_interval: "{{ prometheus_interval_seconds | int }}s"
    external_labels: {platform: "{{ platform_name }}", replica: "{{ inventory_hostname_short }}"}
  rule_files: ["{{ __prometheus_rules_directory }}/*.yml"]
  alerting:
    # Both raise the same alert, which is one for who gets it.
    alert_relabel_configs: [{regex: replica, action: labeldrop}]
    alertmanagers:
      - {scheme: https, tls_config: "{{ __prometheus_tls }}", static_configs: [{targets: "{{ prometheus_alertmanagers }}"}]}
  scrape_configs: >-
    {{ __prometheus_jobs + (__prometheus_store_jobs if prometheus_stores else []) + (__prometheus_probe_jobs if prometheus_probe_urls else [])
       + prometheus_extra_jobs }}
  remote_write: "{{ __prometheus_remote_writes }}"
# Each writes the same to all, so none may say which Prometheus it is from.
__prometheus_remote_writes: >-
  {%- set writes = [] -%}
  {%- for address in prometheus_stores -%}
  {%- set _ = writes.append({'url': 'https://' ~ address ~ '/api/v1/write', 'tls_config': {'ca_file': prometheus_tls_ca_file},
      'basic_auth': __prometheus_store_login, 'write_relabel_configs': [{'regex': 'replica', 'action': 'labeldrop'}]}) -%}
  {%- endfor -%}
  {{ writes }}
__prometheus_store_login: {username: "{{ prometheus_store_user }}", password_file: "{{ __prometheus_store_password_file }}"}
__prometheus_store_jobs:
  - job_name: victoriametrics
    scheme: https
    tls_config: {ca_file: "{{ prometheus_tls_ca_file }}"}
    basic_auth: "{{ __prometheus_store_login }}"
    static_configs: "{{ __prometheus_static.victoriametrics }}"
__prometheus_jobs:
  - job_name: prometheus
    scheme: https
    tls_config: "{{ __prometheus_tls }}"
    basic_auth: {username: "{{ prometheus_user }}", password_file: "{{ __prometheus_password_file }}"}
    static_configs: "{{ __prometheus_static.prometheus }}"
  - job_name: consul
    scheme: https
    tls_config: "{{ __prometheus_tls }}"
    metrics_path: /v1/agent/metrics
    params: {format: [prometheus]}
    authorization: {credentials_file: "{{ __prometheus_token_file }}"}
    static_configs: "{{ __prometheus_static.consul }}"
  - job_name: hosts
    scheme: https
    tls_config: "{{ __prometheus_tls }}"
    params: {"collect[]": "{{ __prometheus_collectors }}"}
    static_configs: "{{ __prometheus_static.hosts }}"
  # Of all that a host is asked for, what becomes of its units costs most.
  - job_name: units
    scrape_interval: 20s
    scheme: https
    tls_config: "{{ __prometheus_tls }}"
    params: {"collect[]": [systemd, textfile]}
    static_configs: "{{ __prometheus_static.hosts }}"
  # Each scrape runs about 15 queries.
  - job_name: postgresql-exporter
    scrape_interval: 30s
    scrape_timeout: 20s
    scheme: https
    tls_config: "{{ __prometheus_tls }}"
    static_configs: "{{ __prometheus_static.postgresql }}"
    metric_relabel_configs:
      - {target_label: __tmp_setting, source_labels: [__name__], regex: pg_settings_(max_connections|superuser_reserved_connections), replacement: used}
      - {source_labels: [__name__, __tmp_setting], regex: pg_settings_.*;, action: drop}
      - {regex: __tmp_setting|server, action: labeldrop}
  # Whose checks in Consul fail: their hosts are in what it says.
  - job_name: checks
    honor_labels: true
    static_configs: [{targets: ["{{ __prometheus_checks }}"], labels: {host: "{{ inventory_hostname_short }}"}}]
  # How each is asked, its file says.
  - job_name: services
    # HAProxy keeps Prometheus's HTTP/2 connection open during a graceful stop, so stopping a guard would take its whole timeout.
    enable_http2: false
    tls_config: "{{ __prometheus_tls }}"
    file_sd_configs: "{{ __prometheus_discovery }}"
  # RabbitMQ's other metrics are sums over all queues.
  - job_name: queues
    tls_config: "{{ __prometheus_tls }}"
    params: {family: [queue_coarse_metrics, queue_consumer_count]}
    file_sd_configs: "{{ __prometheus_discovery }}"
    relabel_configs:
      - {source_labels: [job], regex: rabbitmq, action: keep}
      - {target_label: job, replacement: queues}
      - {target_label: __metrics_path__, replacement: /metrics/detailed}

__prometheus_probe_port: 9115
__prometheus_balancers: "{{ groups['load_balancers'] | default([]) }}"
__prometheus_edge: >-
  {{ dict(['port', 'certificate', 'url', 'name', 'address'] | zip(query('sutazai.platform.host_variable', 'haproxy_port', 'haproxy_tls_cert_file',
     'platform_edge_url', 'platform_edge_address', 'platform_vip', host=__prometheus_balancers | first | default(''), default=''))) }}
__prometheus_edge_has_own_certificate: "{{ __prometheus_edge.certificate not in ['', prometheus_tls_cert_file] }}"
__prometheus_edge_name: "{{ __prometheus_edge.url | default('', true) | urlsplit('hostname') or __prometheus_edge.name | default('', true) }}"
__prometheus_edge_urls: >-
  {{ ([__prometheus_edge.address] if __prometheus_edge.address else __prometheus_balancers | map('extract', hostvars, 'platform_address'))
     | map('regex_replace', '^(.+)$', 'https://\1:' ~ __prometheus_edge.port | default(443, true) ~ '/v1/models') | list }}
# A company's certificate rarely has the address. Without its name, the probe cannot verify the certificate, and so must not send the key.
__prometheus_probe_verifies: "{{ not __prometheus_edge_has_own_certificate or prometheus_probe_server_name | length > 0 }}"
__prometheus_probe_signs_in: "{{ __prometheus_probe_verifies and prometheus_probe_key | length > 0 }}"
__prometheus_probe_http:
  valid_status_codes: "{{ [200] if __prometheus_probe_signs_in else [200, 401, 403, 404] }}"
  follow_redirects: false
  preferred_ip_protocol: ip4
  headers: >-
    {{ {'Host': __prometheus_edge_name} if __prometheus_edge_name else {} }}
  tls_config:
    ca_file: "{{ prometheus_probe_ca_file }}"
    # The exporter would otherwise verify the name in the header Host.
    server_name: >-
      {{ prometheus_probe_server_name or ('edge.service.consul' if __prometheus_edge_name and not __prometheus_edge_has_own_certificate else '') }}
    insecure_skip_verify: "{{ not __prometheus_probe_verifies }}"
__prometheus_probe_modules:
  api:
    prober: http
    timeout: 10s
    http: "{{ __prometheus_probe_http | combine({'authorization': {'credentials': prometheus_probe_key}} if __prometheus_probe_signs_in else {}) }}"
# Each Prometheus uses every monitoring host's exporter, so one host's bad link is no outage.
__prometheus_probes: >-
  {%- set probes = [] -%}
  {%- for exporter in __prometheus_static.probe -%}{%- for url in prometheus_probe_urls -%}
  {%- set _ = probes.append(exporter | combine({'labels': {'__param_target': url, 'url': url}}, recursive=true)) -%}
  {%- endfor -%}{%- endfor -%}
  {{ probes }}
__prometheus_probe_jobs:
  - job_name: probe
    scrape_interval: 15s
    scrape_timeout: 14s
    scheme: https
    tls_config: "{{ __prometheus_tls }}"
    metrics_path: /probe
    params: {module: [api]}
    static_configs: "{{ __prometheus_probes }}"

__prometheus_page_directory: "{{ __prometheus_configuration }}/status"
# Debian 13 shows this notice in place of the React UI, until the package's install-ui.sh installs that.
__prometheus_ui_notice: /usr/share/prometheus/web/no-ui/index.html
__prometheus_react_directory: /usr/share/prometheus/web/static/react
__prometheus_page_links: >-
  {%- set links = [{'kind': 'graphs', 'title': 'Prometheus', 'url': '/graph'}] -%}
  {%- for kind, title, group, variable, port, path in [
        ('graphs', 'Grafana', 'grafana', 'grafana_port', 3000, '/dashboards'),
        ('graphs', 'Dashboards', 'victoriametrics', 'victoriametrics_port', 8428, '/vmui/#/dashboards'),
        ('traces', 'Traces', 'tracing', 'jaeger_port', 16686, '/'),
        ('logs', 'Logs', 'logs', 'victorialogs_port', 9428, '/select/vmui/')] -%}
  {%- for host in groups[group] | default([]) -%}
  {%- set _ = links.append({'kind': kind, 'title': title, 'host': hostvars[host].inventory_hostname_short,
      'url': 'https://' ~ hostvars[host].platform_address ~ ':' ~ hostvars[host][variable] | default(port) ~ path}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ links }}
__prometheus_page_files: >-
  {%- set files = [{'path': __prometheus_page_directory, 'state': 'directory', 'mode': '0755'}] -%}
  {%- for name in ['index.html', 'status.css', 'status.js', 'runbook.html'] -%}
  {%- set _ = files.append({'path': __prometheus_page_directory ~ '/' ~ name, 'content': lookup('ansible.builtin.file', 'status/' ~ name)}) -%}
  {%- endfor -%}
  {%- set page = groups | sutazai.platform.status_panels | combine({'platform': platform_name, 'links': __prometheus_page_links}) -%}
  {{ files + [{'path': __prometheus_page_directory ~ '/panels.json', 'content': page | to_nice_json(indent=1)}] }}

__prometheus_rules: [hosts, consul, rabbitmq, redis, redis_replicas, postgresql, postgresql_replicas, edge, availability, agents, models, autoscaler,
                     monitoring, tracing, migration, neo4j, probes, latency, backups, postgresql_statistics, logs]
# A group of one host has no replica to miss, so its file <group>_replicas is empty. The inventory decides: metrics would also omit lost hosts.
__prometheus_rule_files: >-
  {%- set files = [] -%}
  {%- for name in __prometheus_rules + (['applications'] if applications | default([]) else [])
      + (['offsite'] if platform_backup_bucket | default('') else []) -%}
  {%- set single = name.endswith('_replicas') and groups[name.removesuffix('_replicas')] | default([]) | length == 1 -%}
  {%- set unused = name == 'agents' and not groups['agents'] | default([]) or name == 'postgresql_replicas' and __prometheus_asynchronous -%}
  {%- set rules = 'groups: []' if single or unused else lookup('ansible.builtin.file', 'rules/' ~ name ~ '.yml')
      | regex_replace('(?m)^( +)runbook: docs/[^#]+#(.+)$', __prometheus_rule_links)
      | replace('le="120.0"', 'le="' ~ prometheus_latency_objective_seconds | int ~ '.0"') -%}
  {%- set _ = files.append({'path': __prometheus_rules_directory ~ '/' ~ name ~ '.yml', 'content': rules, 'validate': 'promtool check rules %s'}) -%}
  {%- endfor -%}
  {{ files }}
__prometheus_asynchronous: >-
  {{ groups['postgresql'] | default([]) | map('extract', hostvars) | map(attribute='patroni_synchronous_mode', default='on') | first | default('on')
     in ['off', false] }}
__prometheus_rule_links: |-
  \g<0>
  \1runbook_url: "{{ prometheus_external_url }}/user/runbook.html#\2"
  \1status_url: "{{ prometheus_external_url }}/user/"
__prometheus_own_rules: "{{ __prometheus_rules_directory }}/own.yml"
__prometheus_secret_files:
  - {path: "{{ __prometheus_password_file }}", content: "{{ prometheus_password }}", group: prometheus, mode: "0640"}
  - {path: "{{ __prometheus_store_password_file }}", content: "{{ prometheus_store_password }}", group: prometheus, mode: "0640"}
  - path: "{{ __prometheus_web_file }}"
    content: "{{ __prometheus_web_settings | to_nice_yaml(indent=2) }}"
    group: prometheus
    mode: "0640"
    validate: promtool check web-config %s
__prometheus_files: >-
  {{ [{'path': __prometheus_rules_directory, 'state': 'directory', 'mode': '0755'},
      {'path': prometheus_data_directory, 'state': 'directory', 'owner': 'prometheus', 'group': 'prometheus', 'mode': '0750'},
      {'path': __prometheus_targets_program | dirname, 'state': 'directory', 'mode': '0755'},
      {'path': __prometheus_targets_program, 'content': lookup('ansible.builtin.file', 'consul_targets.py'), 'mode': '0755'},
      {'path': __prometheus_targets_unit, 'content': lookup('sutazai.platform.template', 'targets.service.j2')}] + __prometheus_rule_files
     + __prometheus_page_files
     + [{'path': __prometheus_own_rules, 'content': {'groups': prometheus_extra_rules} | to_nice_yaml(indent=2, sort_keys=false),
         'validate': 'promtool check rules %s'},
        {'path': __prometheus_settings_file, 'content': __prometheus_settings | to_nice_yaml(indent=2, sort_keys=false), 'group': 'prometheus',
         'mode': '0640', 'validate': 'promtool check config %s'}] }}
__prometheus_reload_paths: "{{ [__prometheus_settings_file, __prometheus_own_rules] + __prometheus_rule_files | map(attribute='path') }}"
# 0 if no percentage is set, or if the facts do not list the file system, as in a container.
__prometheus_budget_bytes: >-
  {{ (ansible_facts['mounts'] | default([]) | sutazai.platform.file_system_bytes(prometheus_data_directory))
     * prometheus_retention_max_disk_percent | int // 100 }}
__prometheus_max_bytes: "{{ [prometheus_retention_max_bytes | int, __prometheus_budget_bytes | int or prometheus_retention_max_bytes | int] | min }}"
