---
__alertmanager_settings_file: /etc/prometheus/alertmanager-platform.yml
__alertmanager_web_file: /etc/prometheus/alertmanager-web.yml
__alertmanager_cluster_file: /etc/prometheus/alertmanager-cluster.yml
__alertmanager_client_file: /etc/prometheus/amtool-http.yml
__alertmanager_drop_in: /etc/systemd/system/prometheus-alertmanager.service.d/sutazai.conf
__alertmanager_host: "{{ '[' ~ alertmanager_address ~ ']' if ':' in alertmanager_address else alertmanager_address }}"
__alertmanager_prometheus_url: >-
  {{ hostvars[inventory_hostname].prometheus_external_url
     | default('https://' ~ __alertmanager_host ~ ':' ~ hostvars[inventory_hostname].prometheus_port | default(9090)) }}
__alertmanager_template_file: /etc/prometheus/alertmanager-platform.tmpl
__alertmanager_own_template_file: /etc/prometheus/alertmanager-own.tmpl
__alertmanager_peers: >-
  {%- for host in alertmanager_members if host != inventory_hostname -%}
  {%- set address = hostvars[host].platform_address %} --cluster.peer={{ '[' ~ address ~ ']' if ':' in address else address }}:{{ alertmanager_cluster_port -}}
  {%- endfor -%}
__alertmanager_routed_receivers: "{{ alertmanager_routes | map(attribute='receivers') | flatten(levels=1) }}"
# An entry with several keys has an error message of its own.
__alertmanager_used_integrations: >-
  {{ (alertmanager_receivers + [alertmanager_watchdog] + __alertmanager_routed_receivers) | select('mapping') | map('list')
     | rejectattr(1, 'defined') | flatten | unique | list }}
__alertmanager_invalid_matchers: >-
  {{ alertmanager_routes | map(attribute='matchers') | flatten | reject('match', '^[{ ]*[A-Za-z_][A-Za-z0-9_]* *(=~|!~|!=|=(?!=))') | list }}
__alertmanager_mail_servers: >-
  {{ (alertmanager_receivers + [alertmanager_watchdog] + __alertmanager_routed_receivers) | select('mapping')
     | selectattr('email.smarthost', 'defined') | map(attribute='email.smarthost') | map('string') | list }}
# Debian 12 has Alertmanager 0.25, and Debian 13 has 0.28.
__alertmanager_integrations: >-
  {{ ['discord', 'email', 'opsgenie', 'pagerduty', 'pushover', 'slack', 'sns', 'telegram', 'victorops', 'webex', 'webhook', 'wechat']
     + ([] if ansible_facts.distribution_major_version | default('') == '12' else ['jira', 'msteams', 'msteamsv2', 'rocketchat']) }}

__alertmanager_server:
  cert_file: "{{ alertmanager_tls_cert_file }}"
  key_file: "{{ alertmanager_tls_key_file }}"
  client_ca_file: "{{ alertmanager_tls_ca_file }}"
  client_auth_type: RequireAndVerifyClientCert
__alertmanager_client:
  cert_file: "{{ alertmanager_tls_cert_file }}"
  key_file: "{{ alertmanager_tls_key_file }}"
  ca_file: "{{ alertmanager_tls_ca_file }}"
# Receivers by name: `people`, `watchdog`, and `route-1` and so on.
__alertmanager_named: >-
  {%- set named = [('people', alertmanager_receivers), ('watchdog', [alertmanager_watchdog] if alertmanager_watchdog else [])] -%}
  {%- for route in alertmanager_routes -%}{%- set _ = named.append(('route-' ~ loop.index, route.receivers)) -%}{%- endfor -%}
  {%- set receivers = [] -%}
  {%- for name, entries in named -%}
  {%- set receiver = {'name': name} -%}
  {%- for entry in entries -%}{%- for kind, settings in entry.items() -%}
  {%- set _ = receiver.update({kind ~ '_configs': receiver[kind ~ '_configs'] | default([]) + [settings]}) -%}
  {%- endfor -%}{%- endfor -%}
  {%- set _ = receivers.append(receiver) -%}
  {%- endfor -%}
  {{ receivers }}
__alertmanager_own_routes: >-
  {%- set routes = [] -%}
  {%- for route in alertmanager_routes -%}
  {%- set _ = routes.append({'matchers': route.matchers, 'receiver': 'route-' ~ loop.index}) -%}
  {%- endfor -%}
  {{ routes }}
__alertmanager_settings:
  # A later definition replaces an earlier one.
  templates: ["{{ __alertmanager_template_file }}", "{{ __alertmanager_own_template_file }}"]
  route:
    receiver: people
    group_by: [alertname]
    group_wait: 10s
    # A second host that dies soon after the first waits for this, too.
    group_interval: 20s
    repeat_interval: "{{ alertmanager_repeat_hours | int }}h"
    routes: "{{ [__alertmanager_watchdog_route] + __alertmanager_own_routes }}"
  # Who knows that a host is dead need not hear of what ran there.
  inhibit_rules:
    - {source_matchers: ['alertname="HostDown"'], target_matchers: ['alertname!="HostDown"'], equal: [host]}
    - {source_matchers: ['alertname="ConsulHasNoLeader"'], target_matchers: ['alertname=~"PostgreSQLHasNoLeader|ConsulDiscoveryStale"']}
    - {source_matchers: ['alertname="ApiCertificateExpiryCritical"'], target_matchers: ['alertname="ApiCertificateExpiring"'], equal: [url]}
    # A receiver that fails cannot report its own failure, so the dead man's switch does.
    - {source_matchers: ['alertname="AlertmanagerFailedToSendAlerts"'], target_matchers: ['alertname="Watchdog"']}
  receivers: "{{ __alertmanager_named }}"
__alertmanager_watchdog_route:
  matchers: ['alertname="Watchdog"']
  receiver: watchdog
  group_by: [prometheus]
  group_wait: 0s
  group_interval: 1m
  repeat_interval: 1m

__alertmanager_files:
  - {path: "{{ __alertmanager_template_file }}", content: "{{ lookup('ansible.builtin.file', 'notifications.tmpl') }}"}
  - {path: "{{ __alertmanager_own_template_file }}", content: "{{ alertmanager_templates | join('\n') }}"}
  - {path: "{{ __alertmanager_web_file }}", content: "{{ {'tls_server_config': __alertmanager_server} | to_nice_yaml(indent=2) }}"}
  - path: "{{ __alertmanager_cluster_file }}"
    content: "{{ {'tls_server_config': __alertmanager_server, 'tls_client_config': __alertmanager_client} | to_nice_yaml(indent=2) }}"
  - {path: "{{ __alertmanager_client_file }}", content: "{{ {'tls_config': __alertmanager_client} | to_nice_yaml(indent=2) }}"}
  - path: "{{ __alertmanager_settings_file }}"
    content: "{{ __alertmanager_settings | to_nice_yaml(indent=2, sort_keys=false) }}"
    group: prometheus
    mode: "0640"
    validate: amtool check-config %s
