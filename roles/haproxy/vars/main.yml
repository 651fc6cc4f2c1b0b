---
__haproxy_configuration: /etc/haproxy/haproxy.cfg
__haproxy_socket: /run/haproxy/admin.sock
__haproxy_drop_in: /etc/systemd/system/haproxy.service.d/sutazai.conf
__haproxy_tmpfiles: /etc/tmpfiles.d/sutazai-haproxy.conf
__haproxy_host: "{{ '[' ~ platform_address ~ ']' if ':' in platform_address else platform_address }}"
__haproxy_tls_key_file: "{{ haproxy_tls_cert_file | splitext | first }}.key"
__haproxy_window_seconds: 10
__haproxy_ports: >-
  {{ ([haproxy_port, haproxy_redirect_port, haproxy_status_port, haproxy_health_port, haproxy_peers_port]
      + haproxy_tcp_frontends | map(attribute='port')) | map('int') | select }}
__haproxy_names: "{{ haproxy_tcp_frontends | map(attribute='name') }}"
# A line of the configuration can have only 64 words.
__haproxy_hosts_file:
  path: "{{ __haproxy_configuration | dirname }}/platform.hosts"
  state: "{{ 'file' if haproxy_proxy_protocol_sources else 'absent' }}"
  content: |
    {% for host in (groups['all'] if haproxy_proxy_protocol_sources else []) | sort if 'platform_address' in hostvars[host] %}
    {{ hostvars[host].platform_address }}
    {% endfor %}
    {{ platform_vip | default('') }}
__haproxy_reload_paths:
  - "{{ __haproxy_hosts_file.path }}"
  - "{{ __haproxy_configuration }}"
  - "{{ __haproxy_certificate_list.path }}"
  - "{{ haproxy_tls_cert_file }}"
  - "{{ __haproxy_tls_key_file }}"
  - "{{ haproxy_platform_ca_file }}"
  - "{{ haproxy_platform_cert_file }}"
# Its version is what a running HAProxy is asked for.
__haproxy_rendered: "{{ lookup('sutazai.platform.template', 'haproxy.cfg.j2') }}"
__haproxy_version: "{{ __haproxy_rendered | hash('sha256') }}"

__haproxy_service_hosts: "{{ __haproxy_applications.hosts.values() | flatten }}"
__haproxy_platform_hosts: >-
  {{ haproxy_acme_names + [platform_edge_url | default('', true) | urlsplit('hostname'), platform_edge_address | default('', true) | string | lower]
     + groups['all'] | default([])
     + (['edge'] + groups['all'] | default([])) | product([platform_domain | default('')]) | map('join', '.') }}
__haproxy_lists_certificates: "{{ (__haproxy_service_hosts + haproxy_acme_names) | length > 0 }}"
__haproxy_certificates: >-
  {{ ('crt-list ' ~ __haproxy_certificate_list.path if __haproxy_lists_certificates else 'crt ' ~ haproxy_tls_cert_file)
     ~ (' crt ' ~ __haproxy_acme_directory ~ '/certificates' if __haproxy_acme_names else '') }}
# With !*, the default certificate serves only the names that no other certificate has.
__haproxy_certificate_list:
  path: "{{ __haproxy_configuration | dirname }}/certificates.list"
  content: |
    {{ haproxy_tls_cert_file }} !*
    {% for host in __haproxy_applications.hosts.platform %}
    {{ haproxy_platform_cert_file }} {{ host }}
    {% endfor %}

__haproxy_acme_names: "{{ (haproxy_acme_names + __haproxy_applications.hosts.acme) | unique | sort }}"
__haproxy_acme_directory: /var/lib/sutazai-acme
__haproxy_acme_program: /usr/local/sbin/sutazai-acme
__haproxy_acme_unit: /etc/systemd/system/sutazai-acme
__haproxy_acme_prefix: sutazai/acme/
__haproxy_acme_settings:
  names: "{{ __haproxy_acme_names }}"
  server: "{{ haproxy_acme_directory_url }}"
  email: "{{ haproxy_acme_email }}"
  environment: "{{ haproxy_acme_environment }}"
  user: sutazai-acme
  # Each CA has its own account and certificates.
  store_url: "{{ __haproxy_consul_url }}/v1/kv/{{ __haproxy_acme_prefix }}{{ (haproxy_acme_directory_url | hash('sha256'))[:16] }}"
  address: "{{ '127.0.0.1' if haproxy_address in ['*', ''] else haproxy_address | trim('[]') }}"
  https_port: "{{ haproxy_port | int }}"
  http_port: "{{ haproxy_redirect_port | int }}"
  reload: ["{{ haproxy_tls_reload_directory }}/haproxy"]
  metrics_file: /var/lib/sutazai-metrics/acme.prom # the role exporter reads this directory
__haproxy_consul_url: http://127.0.0.1:8500
__haproxy_consul_host: "{{ inventory_hostname | sutazai.platform.consul_server_for(groups['consul_servers'], groups) }}"

__haproxy_callers: "{{ haproxy_routes.consumers | default([], true) }}"
__haproxy_applications: "{{ applications | default([]) | sutazai.platform.application_paths }}"
__haproxy_fabio_hosts: "{{ groups['fabio'] | default([]) }}"
__haproxy_fabio_bypasses: "{{ haproxy_routes | sutazai.platform.fabio_bypasses(__haproxy_fabio_hosts | map('extract', hostvars)) }}"
__haproxy_identity_key: "{{ query('sutazai.platform.identity_keys') | first }}"
# Of all load balancers in the play, so that a new one does not get a different key either.
__haproxy_deployed_keys: >-
  {{ ansible_play_hosts_all | map('extract', hostvars) | map(attribute='__haproxy_deployed.stdout', default='') | select('match', '[0-9a-f]{64}$') }}
__haproxy_unknown_keys: >-
  {{ __haproxy_deployed_keys | difference(
       query('sutazai.platform.identity_keys', unused=not __haproxy_deployed_keys and ansible_limit is undefined) | map('sutazai.platform.key_fingerprint')) }}
__haproxy_issuers: "{{ __haproxy_callers | selectattr('issuer', 'defined') }}"
# Each is called by its content, so that another key changes the configuration.
__haproxy_issuer_files: >-
  {%- set files = [] -%}
  {%- for key in __haproxy_issuers | map(attribute='issuer.public_keys') | flatten | unique -%}
  {%- set _ = files.append({'path': __haproxy_configuration | dirname ~ '/issuer-' ~ (key | hash('sha256'))[:16] ~ '.pem', 'content': key}) -%}
  {%- endfor -%}
  {{ files }}
__haproxy_limited: "{{ __haproxy_callers | selectattr('requests_per_minute', 'defined') }}"
# `error` is what programs that speak OpenAI's API show.
__haproxy_over_limit:
  type: about:blank
  title: Too Many Requests
  status: 429
  detail: &over_limit Rate limit exceeded. This consumer has used all of its requests for the current minute.
  error: {message: *over_limit, type: rate_limit_error, param: null, code: rate_limit_exceeded}
__haproxy_too_fast:
  type: about:blank
  title: Too Many Requests
  status: 429
  detail: &too_fast Rate limit exceeded for this client address or API key. Retry in 1 second.
  error: {message: *too_fast, type: rate_limit_error, param: null, code: rate_limit_exceeded}
__haproxy_too_large:
  type: about:blank
  title: Content Too Large
  status: 413
  detail: &too_large The request body exceeds the limit of @LIMIT@ bytes.
  error: {message: *too_large, type: invalid_request_error, param: null, code: request_too_large}
__haproxy_unauthorized:
  type: about:blank
  title: Unauthorized
  status: 401
  detail: &unauthorized The API key or token is missing, invalid or expired. Send it as a bearer token in the Authorization header.
  error: {message: *unauthorized, type: authentication_error, param: null, code: invalid_api_key}
__haproxy_ambiguous_path:
  type: about:blank
  title: Bad Request
  status: 400
  detail: &ambiguous The path contains an encoded slash, a backslash, a dot segment, an invalid escape or another character that is not allowed.
  error: {message: *ambiguous, type: invalid_request_error, param: null, code: invalid_path}
__haproxy_unstable_path:
  type: about:blank
  title: Bad Request
  status: 400
  detail: &unstable On this route, a path cannot contain an encoded question mark, an encoded number sign or a double encoding.
  error: {message: *unstable, type: invalid_request_error, param: null, code: invalid_path}
__haproxy_path_maximum_bytes: 2048
__haproxy_long_path:
  type: about:blank
  title: URI Too Long
  status: 414
  detail: &long_path The path exceeds the limit of {{ __haproxy_path_maximum_bytes }} bytes.
  error: {message: *long_path, type: invalid_request_error, param: null, code: invalid_path}
# For the errors that HAProxy generates without a rule.
__haproxy_proxy_errors:
  - type: about:blank
    title: Bad Gateway
    status: 502
    detail: &bad_gateway The API gateway closed the connection or sent an invalid response.
    error: {message: *bad_gateway, type: server_error, param: null, code: bad_gateway}
  - type: about:blank
    title: Service Unavailable
    status: 503
    detail: &unavailable No API gateway is available.
    error: {message: *unavailable, type: server_error, param: null, code: service_unavailable}
  - type: about:blank
    title: Gateway Timeout
    status: 504
    detail: &timeout The API gateway did not respond in time.
    error: {message: *timeout, type: server_error, param: null, code: gateway_timeout}
