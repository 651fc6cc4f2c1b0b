---
__grafana_architecture: "{{ {'aarch64': 'arm64'}.get(ansible_facts['architecture'] | default('x86_64'), 'amd64') }}"
__grafana_package: /opt/sutazai/grafana/current.deb
__grafana_configuration: /etc/grafana
__grafana_settings_file: "{{ __grafana_configuration }}/grafana.ini"
__grafana_password_file: "{{ __grafana_configuration }}/admin-password"
__grafana_interval_seconds: "{{ hostvars[__grafana_monitoring_host].prometheus_interval_seconds | default(10) }}"
__grafana_provisioning: "{{ __grafana_configuration }}/provisioning"
__grafana_dashboards: "{{ __grafana_configuration }}/dashboards"
__grafana_drop_in: /etc/systemd/system/grafana-server.service.d/sutazai.conf
__grafana_host: "{{ '[' ~ grafana_address ~ ']' if ':' in grafana_address else grafana_address }}"
__grafana_url: "https://{{ __grafana_host }}:{{ grafana_port }}"
__grafana_own_settings:
  server:
    protocol: https
    min_tls_version: TLS1.2
    http_addr: "{{ grafana_address }}"
    http_port: "{{ grafana_port | int }}"
    domain: "{{ grafana_service }}.service.consul"
    cert_file: "{{ grafana_tls_cert_file }}"
    cert_key: "{{ grafana_tls_key_file }}"
    certs_watch_interval: 60s
  security:
    cookie_secure: true
    disable_gravatar: true
    strict_transport_security: true
    # Otherwise, a new database has the password admin until the role resets it.
    admin_password: "$__file{{ '{' ~ __grafana_password_file ~ '}' }}"
  # Otherwise, Grafana downloads plugins from grafana.com at each start.
  plugins: {preinstall_disabled: true}
  # It tells nobody outside of the platform anything.
  analytics: {reporting_enabled: false, check_for_updates: false, check_for_plugin_updates: false, feedback_links_enabled: false}
  snapshots: {external_enabled: false}
  users: {allow_sign_up: false}
__grafana_all_settings: "{{ __grafana_own_settings | combine(grafana_settings, recursive=true) }}"
__grafana_nested_settings: >-
  {%- set found = [] -%}
  {%- for section, settings in grafana_settings.items() if settings is mapping -%}
  {%- for name, value in settings.items() if value is iterable and value is not string -%}{%- set _ = found.append(section ~ '.' ~ name) -%}{%- endfor -%}
  {%- endfor -%}
  {{ found }}
# Where a value has $, Grafana puts in a variable's; doubled, it is one.
__grafana_metrics_source:
  name: Metrics
  uid: sutazai-metrics
  type: prometheus
  access: proxy
  url: "{{ grafana_metrics_url }}"
  isDefault: true
  editable: false
  basicAuth: true
  basicAuthUser: "{{ grafana_metrics_user }}"
  jsonData: {httpMethod: POST, timeInterval: "{{ __grafana_interval_seconds }}s", tlsAuthWithCACert: true, manageAlerts: false}
  secureJsonData:
    basicAuthPassword: "{{ grafana_metrics_password | replace('$', '$$') }}"
    tlsCACert: "$__file{{ '{' ~ grafana_tls_ca_file ~ '}' }}"
__grafana_alerts_source:
  name: Alerts
  uid: sutazai-alerts
  type: alertmanager
  access: proxy
  url: "{{ grafana_alertmanager_url }}"
  editable: false
  jsonData: {implementation: prometheus, tlsAuth: true, tlsAuthWithCACert: true, serverName: "{{ grafana_alertmanager_url | urlsplit('hostname') }}"}
  secureJsonData:
    tlsCACert: "$__file{{ '{' ~ grafana_tls_ca_file ~ '}' }}"
    tlsClientCert: "$__file{{ '{' ~ grafana_tls_cert_file ~ '}' }}"
    tlsClientKey: "$__file{{ '{' ~ grafana_tls_key_file ~ '}' }}"
__grafana_jaeger: "{{ hostvars[groups['tracing'] | first] }}"
__grafana_traces_source:
  name: Traces
  uid: sutazai-traces
  type: jaeger
  access: proxy
  url: "https://jaeger.service.consul:{{ __grafana_jaeger.jaeger_port | default(16686) }}"
  editable: false
  basicAuth: true
  basicAuthUser: "{{ __grafana_jaeger.jaeger_user | default('operator') }}"
  jsonData: {tlsAuthWithCACert: true}
  secureJsonData:
    basicAuthPassword: "{{ __grafana_jaeger.jaeger_password | replace('$', '$$') }}"
    tlsCACert: "$__file{{ '{' ~ grafana_tls_ca_file ~ '}' }}"
__grafana_sources:
  apiVersion: 1
  prune: true
  datasources: >-
    {{ [__grafana_metrics_source] + ([__grafana_alerts_source] if grafana_alertmanager_url else [])
       + ([__grafana_traces_source] if groups['tracing'] | default([]) else []) }}
__grafana_providers:
  apiVersion: 1
  providers:
    - {name: platform, folder: Platform, type: file, disableDeletion: false, allowUiUpdates: false, options: {path: "{{ __grafana_dashboards }}"}}

# With the group and mode that the package gives everything there.
__grafana_secret_files:
  - path: "{{ __grafana_provisioning }}/datasources/platform.yaml"
    content: "{{ __grafana_sources | to_nice_yaml(indent=2, sort_keys=false) }}"
    group: grafana
    mode: "0640"
  - {path: "{{ __grafana_password_file }}", content: "{{ grafana_admin_password }}", group: grafana, mode: "0640"}
__grafana_files: "{{ __grafana_own_files + __grafana_dashboard_files }}"
__grafana_own_files:
  - {path: "{{ __grafana_drop_in | dirname }}", state: directory, mode: "0755"}
  - {path: "{{ __grafana_drop_in }}", content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"}
  - {path: "{{ __grafana_settings_file }}", content: "{{ lookup('sutazai.platform.template', 'grafana.ini.j2') }}", group: grafana, mode: "0640"}
  - path: "{{ __grafana_provisioning }}/dashboards/platform.yaml"
    content: "{{ __grafana_providers | to_nice_yaml(indent=2, sort_keys=false) }}"
    group: grafana
    mode: "0640"
  - path: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d/grafana"
    content: |
      #!/bin/sh
      # Grafana reads the client certificate for Alertmanager only when it starts.
      exec systemctl try-restart grafana-server
    mode: "0755"
  - {path: "{{ __grafana_dashboards }}", state: directory, group: grafana, mode: "0755"}
__grafana_dashboard_files: >-
  {%- set files = [] -%}
  {%- set wanted = groups | sutazai.platform.dashboards('grafana') -%}
  {%- for name in wanted | sutazai.platform.obsolete_dashboards -%}
  {%- set _ = files.append({'path': __grafana_dashboards ~ '/' ~ name, 'state': 'absent'}) -%}
  {%- endfor -%}
  {%- for file in wanted -%}
  {%- set _ = files.append({'path': __grafana_dashboards ~ '/' ~ file.name, 'content': file.content, 'group': 'grafana', 'mode': '0640'}) -%}
  {%- endfor -%}
  {{ files }}
__grafana_restart_paths:
  - /usr/share/grafana/bin/grafana
  - "{{ __grafana_drop_in }}"
  - "{{ __grafana_settings_file }}"
  - "{{ __grafana_provisioning }}/datasources/platform.yaml"
  - "{{ __grafana_provisioning }}/dashboards/platform.yaml"
# Read on first use if grafana_package_sha256 is empty.
__grafana_checksum_url: "{{ grafana_package_url }}.sha256"
__grafana_monitoring_host: "{{ groups['monitoring'] | default([]) | first | default(inventory_hostname) }}"
