---
argument_specs:
  main:
    short_description: Install and configure HAProxy as the edge load balancer
    description:
      - Installs Debian's HAProxy package. HAProxy terminates client TLS, enforces rate limits and forwards requests to the gateways.
      - >-
        A new configuration is validated before it is installed, and is applied with a reload that drops no connections. The role fails before making
        any change if the certificate has expired or does not match its private key.
    options: &options
      haproxy_address:
        description: >-
          Address on which HAProxy listens for clients. V(*) means all addresses of the host, including the virtual IP address when the host holds it.
        type: str
        default: "*"
      haproxy_port:
        description: Port for HTTPS.
        type: int
        default: 443
      haproxy_redirect_port:
        description: HTTP port that redirects to HTTPS. 0 disables the redirect.
        type: int
        default: 80
      haproxy_status_port:
        description: Plain HTTP port for C(/health), C(/metrics) and C(/stats). Listens on C(platform_address) and on the loopback address.
        type: int
        default: 8404
      haproxy_health_port:
        description: Plain HTTP port that serves only C(/health), for an external load balancer. 0 disables it.
        type: int
        default: "{{ 8405 if platform_edge_address | default('') and not platform_vip | default('') else 0 }}"
      haproxy_health_notice_seconds:
        description: >-
          Time that an external load balancer needs to notice a change of C(/health). HAProxy fails that check for this long before it stops,
          and the playbooks wait for this long after it starts.
        type: int
        default: "{{ 30 if haproxy_health_port | int else 0 }}"
      haproxy_status_networks:
        description: Networks that are allowed to access metrics and statistics.
        type: list
        elements: str
        default: "{{ [platform_subnet | default(platform_address), '127.0.0.0/8'] }}"
      haproxy_members:
        description: All load balancer hosts. They share rate limit counters through the HAProxy peers protocol.
        type: list
        elements: str
        default: "{{ groups['load_balancers'] }}"
      haproxy_peers_port:
        description: Port for the HAProxy peers protocol, which uses mutual TLS.
        type: int
        default: 10000
      haproxy_gateways:
        description: Gateway hosts to which HAProxy forwards requests.
        type: list
        elements: str
        default: "{{ groups['gateways'] | default([]) }}"
      haproxy_gateways_port:
        description: HTTPS port of the gateways.
        type: int
        default: 8443
      haproxy_gateways_status_port:
        description: Plain HTTP port on which the gateways serve O(haproxy_gateways_status_path).
        type: int
        default: 8100
      haproxy_gateways_status_path:
        description: Health check path of the gateways. A ready gateway responds with HTTP 200.
        type: str
        default: /status/ready
      haproxy_tcp_frontends:
        description: Additional TCP ports whose connections are forwarded unchanged.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the frontend. Use lowercase letters, digits and hyphens.
            type: str
            required: true
          port:
            description: Port on which the frontend listens.
            type: int
            required: true
          servers:
            description: Backend servers, each as C({name, address, port}).
            type: list
            elements: dict
            required: true
          connections_maximum:
            description: Maximum number of concurrent connections.
            type: int
      haproxy_tls_cert_file:
        description: Certificate file presented to clients, including the chain. The private key must have the same path with the extension C(.key).
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      haproxy_tls_minimum_version:
        description: Minimum TLS version for client connections.
        type: str
        choices: [TLSv1.2, TLSv1.3]
        default: TLSv1.2
      haproxy_platform_ca_file:
        description: Platform CA certificate file, used to verify the gateways and the other load balancers.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      haproxy_platform_cert_file:
        description: Host certificate file for connections to the other load balancers. The private key must have the same path with the extension C(.key).
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      haproxy_tls_reload_directory:
        description: Directory of the reload hooks that the role C(pki) runs after it renews a certificate.
        type: path
        default: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
      haproxy_acme_directory_url:
        description: >-
          Directory URL of the ACME CA, such as V(https://acme-v02.api.letsencrypt.org/directory). By setting it, you accept the CA's terms of service.
        type: str
        default: ""
      haproxy_acme_email:
        description: Contact address with which the ACME account is created.
        type: str
        default: ""
      haproxy_acme_names:
        description: DNS names of the platform's own address that get ACME certificates. A service sets C(certificate) in its route instead.
        type: list
        elements: str
        default: []
      haproxy_acme_environment:
        description: Environment variables for lego, such as C(HTTPS_PROXY), or C(LEGO_CA_CERTIFICATES) with the root certificate file of a private CA.
        type: dict
        default: {}
      haproxy_consul_management_token:
        description: Consul ACL management token. Only ACME certificates need it.
        type: str
        no_log: true
      haproxy_reissue_token_before:
        description: Replace the Consul ACL token if it was created before this Unix timestamp. Set by C(sutazai.platform.rotate_secrets).
        type: int
        default: "{{ platform_consul_reissue_tokens_before | default(0) }}"
      haproxy_retire_former_token:
        description: Whether to delete old tokens that have been replaced. C(sutazai.platform.rotate_secrets) enables this in its last step.
        type: bool
        default: "{{ platform_consul_retire_former_tokens | default(false) }}"
      haproxy_cors_origins:
        description: Origins of the web pages that may call the paths below C(/v1/), such as V(https://chat.example.com), or V(*) for every origin.
        type: list
        elements: str
        default: []
      haproxy_proxies:
        description: >-
          Addresses and networks of trusted proxies in front of the load balancers. HAProxy uses the last address in their C(X-Forwarded-For) header
          as the client address, so the proxies must set that header.
        type: list
        elements: str
        default: []
      haproxy_proxy_protocol_sources:
        description: >-
          Addresses and networks of external TCP load balancers. Their connections must start with a PROXY protocol header, version 1 or 2, which
          names the client. The header is optional on C(haproxy_health_port). The inventory's hosts are exempt.
        type: list
        elements: str
        default: []
      haproxy_rate_limits_enabled:
        description: Whether to enforce the rate limits per client address and per API key.
        type: bool
        default: true
      haproxy_client_requests_per_second:
        description: Rate limit per client address, in requests per second, averaged over 10 seconds. Requests above the limit get HTTP 429.
        type: int
        default: 100
      haproxy_key_requests_per_second:
        description: Rate limit per API key, in requests per second, averaged over 10 seconds.
        type: int
        default: 200
      haproxy_traced_percent:
        description: >-
          Trace sampling rate for gateways, agents and workers, as a percentage from 0 to 100. Requests that are not sampled still get a trace ID for
          the logs.
        type: int
        default: 100
      haproxy_key_header:
        description: Name of the HTTP header that carries the API key.
        type: str
        default: X-API-Key
      haproxy_routes:
        description: >-
          Routing table of the gateways. If it defines C(consumers), HAProxy rejects requests without a valid key or token and writes an audit line
          for each request. It replaces the key with its SHA-256 hash and with the caller's identity, which it signs with the first of
          C(platform_identity_keys) or with a key that it creates in C(platform_state_directory).
        type: dict
      haproxy_connections_maximum:
        description: Maximum number of concurrent connections.
        type: int
        default: 20000
      haproxy_request_body_maximum_bytes:
        description: Maximum request body size according to C(Content-Length), in bytes. Larger requests get HTTP 413.
        type: int
        default: 10485760
      haproxy_connect_timeout_seconds:
        description: Timeout for connecting to a gateway, in seconds. It is five times as long while all gateways fail their checks.
        type: int
        default: 2
      haproxy_client_timeout_seconds:
        description: Client inactivity timeout, in seconds.
        type: int
        default: 60
      haproxy_server_timeout_seconds:
        description: Gateway inactivity timeout, in seconds. A model can take several minutes to respond.
        type: int
        default: "{{ platform_model_deadline_seconds | default(900) | int + 60 }}"
      haproxy_drain_seconds:
        description: Time for which existing connections can stay open after a reload, in seconds. Set it higher than the longest response time.
        type: int
        default: "{{ haproxy_server_timeout_seconds | int + 30 }}"
      haproxy_stop_seconds:
        description: Grace period for in-flight requests when HAProxy stops or restarts, in seconds.
        type: int
        default: 30
      haproxy_register_service:
        description: Whether to register the load balancer as a Consul service.
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      haproxy_service:
        description: Name of the Consul service.
        type: str
        default: edge
      haproxy_state_file:
        description: State file that keepalived tracks. Contains 1 when HAProxy is down and 0 when it is up.
        type: path
        default: /run/sutazai-haproxy-down
      haproxy_wait_seconds:
        description: Timeout for HAProxy to become ready, in seconds.
        type: int
        default: 30
  verify:
    short_description: Check that HAProxy is running and has a healthy gateway
    description: Checks that HAProxy is running and has a healthy gateway. Queries the HAProxy status port. Makes no changes.
    options: *options
  restart:
    short_description: Restart the load balancer
    description: >-
      Restarts HAProxy on this host. If the host holds the virtual IP address, keepalived moves the address to another load balancer. Run on one host
      at a time.
    options: *options
  drain:
    short_description: Finish in-flight requests and stop HAProxy
    description: >-
      Finishes in-flight requests and stops HAProxy. Run on one host, after keepalived on that host has released the virtual IP address. HAProxy
      starts again at the next boot.
    options: *options
  order:
    short_description: Order the missing ACME certificates
    description: >-
      Orders the missing ACME certificates without waiting for the timer, and installs them. Run after C(main), once the CA can reach the load
      balancers. A failed order prints a warning.
    options: *options
  rotate_token:
    short_description: Rotate the Consul ACL token for the ACME certificates
    description: Rotates the Consul ACL token for the ACME certificates, if the host has one. Used by C(sutazai.platform.rotate_secrets).
    options: *options
  upgrade_plan:
    short_description: Compare the running HAProxy version with the available version
    description: >-
      Compares the running HAProxy version with the available version. Stores the result in C(__haproxy_upgrade) for the C(upgrade) entry point. Makes
      no changes.
    options: {}
  upgrade:
    short_description: Upgrade and restart HAProxy
    description: >-
      Upgrades HAProxy. Follows the same steps as the C(restart) entry point, and installs the new package while the service is stopped. Run after
      C(upgrade_plan), on one host at a time.
    options: *options
