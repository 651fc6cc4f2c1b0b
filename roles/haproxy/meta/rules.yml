---
rules:
  - holds: "{{ inventory_hostname in haproxy_members }}"
    otherwise: haproxy_members ({{ haproxy_members | join(', ') }}) must include {{ inventory_hostname }}. Add the host to the group load_balancers.
  - holds: "{{ haproxy_cors_origins | reject('regex', '^([*]|https?://[a-z0-9.-]+(:[0-9]+)?)\\Z') | length == 0 }}"
    otherwise: haproxy_cors_origins must list origins in lower case and without a path, such as https://chat.example.com, or "*".
  - holds: "{{ haproxy_proxy_protocol_sources | reject('regex', '^[0-9a-fA-F:.]*[:.][0-9a-fA-F]*(/[1-9][0-9]*)?\\Z') | length == 0 }}"
    otherwise: >-
      haproxy_proxy_protocol_sources is {{ haproxy_proxy_protocol_sources }}. List only your load balancer's IP addresses or networks, such as
      10.0.0.200 or 10.0.1.0/24, because they can claim any client address.
  - holds: "{{ haproxy_health_notice_seconds | int >= 0 }}"
    otherwise: haproxy_health_notice_seconds must be 0 or more, but is {{ haproxy_health_notice_seconds }}.
  - holds: "{{ haproxy_gateways | length > 0 }}"
    otherwise: haproxy_gateways must not be empty. Add at least one host to the group gateways.
  - holds: "{{ __haproxy_ports | unique | length == __haproxy_ports | length }}"
    otherwise: >-
      haproxy_port, haproxy_redirect_port, haproxy_status_port, haproxy_health_port, haproxy_peers_port and the ports in haproxy_tcp_frontends must
      all differ, but are {{ __haproxy_ports | join(', ') }}. Change the duplicate port.
  - holds: "{{ haproxy_client_requests_per_second | int > 0 }}"
    otherwise: >-
      haproxy_client_requests_per_second must be greater than 0, but is {{ haproxy_client_requests_per_second }}. To disable rate limits, set
      haproxy_rate_limits_enabled to false instead.
  - holds: "{{ haproxy_key_requests_per_second | int > 0 }}"
    otherwise: >-
      haproxy_key_requests_per_second must be greater than 0, but is {{ haproxy_key_requests_per_second }}. To disable rate limits, set
      haproxy_rate_limits_enabled to false instead.
  - holds: "{{ haproxy_drain_seconds | int > 0 }}"
    otherwise: haproxy_drain_seconds must be greater than 0, but is {{ haproxy_drain_seconds }}.
  - holds: "{{ __haproxy_names | reject('match', '^[a-z0-9][a-z0-9-]*$') | length == 0 }}"
    otherwise: >-
      Names in haproxy_tcp_frontends can contain only lowercase letters, digits and hyphens, and cannot start with a hyphen. Rename {{
      __haproxy_names | reject('match', '^[a-z0-9][a-z0-9-]*$') | join(', ') }}.
  - holds: "{{ __haproxy_names | unique | length == __haproxy_names | length }}"
    otherwise: Names in haproxy_tcp_frontends must be unique, but are {{ __haproxy_names | join(', ') }}. Rename the duplicate.
  - holds: "{{ haproxy_tcp_frontends | selectattr('servers', 'equalto', []) | length == 0 }}"
    otherwise: >-
      Each entry in haproxy_tcp_frontends needs at least one server. Add servers to {{ haproxy_tcp_frontends | selectattr('servers', 'equalto', [])
      | map(attribute='name') | join(', ') }}.
  - holds: "{{ haproxy_tls_cert_file is not match('.*[.]key$') }}"
    otherwise: haproxy_tls_cert_file must be the certificate and not the private key, but is {{ haproxy_tls_cert_file }}. Set it to the certificate file.
  - holds: "{{ 0 <= haproxy_traced_percent | int <= 100 }}"
    otherwise: haproxy_traced_percent is {{ haproxy_traced_percent }}, which is out of range. Set an integer from 0 to 100.
  - holds: "{{ haproxy_acme_names | reject('match', '([a-z0-9][a-z0-9-]*[.])+[a-z][a-z0-9-]*\\Z') | length == 0 }}"
    otherwise: haproxy_acme_names is {{ haproxy_acme_names }}. Use lower-case DNS names without wildcards, such as api.example.com.
  - holds: "{{ not __haproxy_acme_names or haproxy_acme_directory_url is match('https://\\S+\\Z') }}"
    otherwise: >-
      haproxy_acme_directory_url is '{{ haproxy_acme_directory_url }}'. For ACME certificates, set it to your CA's directory, such as
      https://acme-v02.api.letsencrypt.org/directory.
  - holds: "{{ not __haproxy_acme_names or haproxy_acme_email is match('[^@/\\s]+@[^@/\\s]+\\Z') }}"
    otherwise: haproxy_acme_email is '{{ haproxy_acme_email }}'. For ACME certificates, set it to the account's contact address.
  - holds: "{{ not __haproxy_acme_names or haproxy_redirect_port | int > 0 }}"
    otherwise: haproxy_redirect_port is 0, but an ACME CA validates names over HTTP. Set it to 80.
  - holds: "{{ not __haproxy_acme_names or groups['consul_servers'] | default([]) | length > 0 }}"
    otherwise: The load balancers share ACME certificates through Consul. Add hosts to the group consul_servers.
  - holds: "{{ not __haproxy_service_hosts or not __haproxy_service_hosts | intersect(__haproxy_platform_hosts) }}"
    otherwise: >-
      A route in applications has the host name {{ __haproxy_service_hosts | intersect(__haproxy_platform_hosts) | join(', ') }}, which belongs to the
      platform's API or to one of its hosts. Give the service a name of its own.
  - holds: "{{ __haproxy_callers | length > 0 or 'login' not in __haproxy_applications.services | map(attribute='authentication') }}"
    otherwise: A route in applications has the authentication login, but haproxy_routes has no consumers. Add a consumer to gateway_routes.
