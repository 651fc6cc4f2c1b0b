---
__fabio_user: fabio
__fabio_binary: /usr/local/bin/fabio
__fabio_configuration: /etc/fabio
__fabio_properties: "{{ __fabio_configuration }}/fabio.properties"
__fabio_token_file: "{{ __fabio_configuration }}/consul.env"
__fabio_certificates: "{{ __fabio_configuration }}/tls"
__fabio_turn: /usr/local/lib/sutazai/fabio-turn
__fabio_turn_settings_file: "{{ __fabio_configuration }}/turn.json"
__fabio_unit: /etc/systemd/system/fabio.service
__fabio_architecture: "{{ {'aarch64': 'arm64'}.get(ansible_facts['architecture'] | default('x86_64'), 'amd64') }}"
__fabio_host: "{{ '[' ~ fabio_address ~ ']' if ':' in fabio_address else fabio_address }}"
__fabio_scheme: "{{ 'https' if fabio_tls_enabled else 'http' }}"
__fabio_health_url: "{{ __fabio_scheme }}://{{ __fabio_host }}:{{ fabio_port }}/health"
__fabio_ui_url: "http://127.0.0.1:{{ fabio_ui_port }}"
__fabio_consul_url: http://127.0.0.1:8500
__fabio_consul_guard: sutazai-guard-fabio-consul
__fabio_consul_guard_file: /etc/sutazai/guard/fabio-consul.cfg
# The applications' relay runs in the same HAProxy, which starts before Fabio and stops after it.
__fabio_consul_settings: >-
  {{ lookup('sutazai.platform.template', 'consul.cfg.j2') ~ (__fabio_relay_settings if __fabio_has_applications else '') }}
__fabio_has_applications: "{{ applications | default([], true) | length > 0 }}"
__fabio_relay_template: "\n\n{{ lookup('sutazai.platform.template', 'applications.cfg.j2') }}"
__fabio_relay_settings: "{{ __fabio_relay_template | replace('@VERSION@', __fabio_relay_version) }}"
__fabio_relay_script: "{{ lookup('ansible.builtin.file', 'applications.lua') }}\n"
__fabio_relay_script_file: "{{ __fabio_turn | dirname }}/fabio-applications.lua"
__fabio_relay_version: "{{ (__fabio_relay_template ~ __fabio_relay_script) | hash('sha256') }}"
__fabio_relay_key_url: "{{ __fabio_consul_url }}/v1/kv/{{ __fabio_key_prefix }}routes/applications"
# A route with a host pattern takes precedence over the instances' own routes, which have none.
__fabio_relay_routes: |-
  # The role fabio writes this key.
  {% for path in (applications | sutazai.platform.application_paths).all %}
  route add applications-relay *{{ path }} http://127.0.0.1:{{ fabio_relay_port | int }}/
  {% endfor %}
# What only this host's Fabio reads. A slash at the end, or that of fabio-1 would be that of fabio-10 too.
__fabio_key_prefix: "fabio/hosts/{{ inventory_hostname }}/"
__fabio_api_host: "{{ inventory_hostname | sutazai.platform.consul_server_for(fabio_consul_servers, groups) }}"
__fabio_token_name: "fabio/{{ inventory_hostname }}"
__fabio_policy:
  name: "fabio-{{ inventory_hostname | regex_replace('[^A-Za-z0-9_-]', '-') }}"
  description: "Fabio on {{ inventory_hostname }}"
  rules: "{{ lookup('sutazai.platform.template', 'policy.hcl.j2') }}"

__fabio_turn_settings:
  consul_url: "{{ __fabio_consul_url }}"
  key: "{{ __fabio_key_prefix }}routes/health"
  route: "route add fabio-health /health http://127.0.0.1:{{ fabio_consul_port }}/"
  address: "{{ fabio_address }}"
  port: "{{ fabio_port | int }}"
  drain_seconds: "{{ fabio_drain_seconds | int }}"
  wait_seconds: "{{ fabio_wait_seconds | int }}"

__fabio_files:
  - {path: "{{ __fabio_configuration }}", state: directory, group: "{{ __fabio_user }}", mode: "0750"}
  - {path: "{{ __fabio_certificates }}", state: directory, group: "{{ __fabio_user }}", mode: "0750"}
  - path: "{{ __fabio_properties }}"
    content: "{{ lookup('sutazai.platform.template', 'fabio.properties.j2') }}"
    group: "{{ __fabio_user }}"
    mode: "0640"
  - path: "{{ __fabio_turn_settings_file }}"
    content: "{{ __fabio_turn_settings | to_nice_json }}"
    group: "{{ __fabio_user }}"
    mode: "0640"
  - "{{ __fabio_token_here }}"
  - {path: "{{ __fabio_turn | dirname }}", state: directory, mode: "0755"}
  - path: "{{ __fabio_turn }}"
    content: "{{ '#!/usr/bin/python3\n' ~ lookup('ansible.builtin.file', 'fabio_turn.py') }}"
    mode: "0755"
  - path: "{{ __fabio_unit }}"
    content: "{{ lookup('sutazai.platform.template', 'fabio.service.j2') }}"
__fabio_token_here:
  path: "{{ __fabio_token_file }}"
  content: "CONSUL_HTTP_TOKEN={{ __fabio_token.tokens[__fabio_token_name].secret_id }}"
  mode: "0600"
# Certificates are read again while it runs; the token only when it starts.
__fabio_restart_paths: ["{{ __fabio_binary }}", "{{ __fabio_properties }}", "{{ __fabio_token_file }}", "{{ __fabio_unit }}"]
# Read on first use if fabio_artifact_sha256 is empty.
__fabio_checksum_url: "https://github.com/fabiolb/fabio/releases/download/v{{ fabio_version }}/fabio-{{ fabio_version }}.sha256"
