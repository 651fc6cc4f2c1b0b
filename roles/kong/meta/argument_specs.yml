---
argument_specs:
  main:
    short_description: Install and configure Kong as an API gateway
    description:
      - Installs the Kong package, generates a declarative configuration from the routing table, and runs Kong in DB-less mode.
      - >-
        Changes to routes, weights, hosts and rate limits are applied without a restart. For other changes, the role reports that a restart is
        pending. Run the entry point C(restart) on one gateway at a time.
    options:
      kong_version:
        description: Kong version in the package. Must be a 3.9 release.
        type: str
        default: 3.9.5
      kong_package_url:
        description: >-
          URL of the Kong C(.deb) package. The default fits Debian 12 and 13 on x86_64; other hosts need your own package.
          If O(kong_package_file) is on a mirror or in a bundle, you can set any URL that ends with the file name.
        type: str
        default: "{{ __kong_repository }}/kong_{{ kong_version }}/kong_{{ kong_version }}_amd64.deb"
      kong_package_file:
        description: File name of the package on a mirror or in a bundle.
        type: str
        default: "{{ kong_package_url | basename }}"
      kong_package_sha256:
        description: SHA-256 checksum of the package. The role knows those of the publisher's 3.9.3 and 3.9.5 for amd64.
        type: str
        default: "{{ __kong_checksums[kong_package_file] | default('') }}"
      kong_routes:
        description: Routing table with upstreams, services and routes. See C(docs/lookup/gateway.md).
        type: dict
      kong_members: &kong_members
        description: All gateway hosts. The rate limits in the routing table are divided among these hosts.
        type: list
        elements: str
        default: "{{ groups['gateways'] }}"
      kong_address: &kong_address
        description: Address on which the gateway listens.
        type: str
        default: "{{ platform_address }}"
      kong_port: &kong_port
        description: Port on which the gateway listens.
        type: int
        default: 8443
      kong_status_port: &kong_status_port
        description: Plain HTTP port for C(/status/ready) and C(/metrics).
        type: int
        default: 8100
      kong_admin_port:
        description: Port of the Kong Admin API, on the loopback address.
        type: int
        default: 8001
      kong_tls_enabled: &kong_tls_enabled
        description: Whether the gateway listens with TLS.
        type: bool
        default: true
      kong_tls_ca_file:
        description: CA certificate file used to verify upstream hosts, in addition to the system CA store.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      kong_tls_cert_file:
        description: Host certificate file, including the chain.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      kong_tls_key_file:
        description: Private key file of the host certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      kong_tls_group:
        description: System group that has read access to the private key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      kong_tls_reload_directory:
        description: Directory of the reload hooks that the role C(pki) runs after it renews a certificate.
        type: path
        default: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
      kong_trusted_addresses:
        description: Addresses of trusted proxies in front of Kong. Kong reads the client address from their C(X-Forwarded-For) header.
        type: list
        elements: str
        default: "{{ groups['load_balancers'] | default([]) | map('extract', hostvars, 'platform_address') | list }}"
      kong_keepalive_seconds:
        description: >-
          Idle timeout of upstream keepalive connections, in seconds. Set it lower than the keepalive timeout of the upstream hosts, or requests can
          fail on connections that are being closed.
        type: int
        default: 4
      kong_drain_seconds:
        description: Grace period for in-flight requests when Kong stops or replaces its worker processes, in seconds.
        type: int
        default: "{{ platform_model_deadline_seconds | default(900) | int }}"
      kong_traces_url:
        description: >-
          OTLP/HTTP endpoint for traces, such as C(http://127.0.0.1:4318/v1/traces). To use the platform's collectors (group C(tracing)), leave this
          URL empty and set C(kong_traces_password). If the URL and the password are both empty, tracing is disabled.
        type: str
        default: ""
      kong_traces_user:
        description: User name for authentication at the trace endpoint.
        type: str
        default: agents
      kong_traces_password:
        description: Password for the trace endpoint. Leave empty if the endpoint needs no authentication.
        type: str
        no_log: true
        default: ""
      kong_traces_service:
        description: Service name of the gateway in traces.
        type: str
        default: gateway
      kong_traces_rate:
        description: Trace sampling rate, from 0 to 1.
        type: float
        default: 1.0
      kong_log_level:
        description: Log level of Kong. Logs go to the systemd journal. The access log is always written.
        type: str
        choices: [debug, info, notice, warn, error, crit]
        default: notice
      kong_workers:
        description: Number of worker processes. V(auto) starts one per CPU.
        type: str
        default: auto
      kong_memory_cache_size:
        description: Size of the shared memory cache that holds the configuration, in nginx size notation.
        type: str
        default: 128m
      kong_open_files_limit:
        description: Open file limit (systemd C(LimitNOFILE)). Each in-flight request uses two file descriptors.
        type: int
        default: 65536
      kong_register_service:
        description: Whether to register the gateway as a Consul service.
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      kong_service:
        description: Name of the Consul service.
        type: str
        default: gateway
      kong_wait_seconds: &kong_wait_seconds
        description: Timeout for Kong to become ready, in seconds.
        type: int
        default: 60
  verify:
    short_description: Check that Kong is ready
    description: Checks that Kong is ready. Queries the status endpoint and sends a test request. Makes no changes.
    options:
      kong_address: *kong_address
      kong_port: *kong_port
      kong_status_port: *kong_status_port
      kong_tls_enabled: *kong_tls_enabled
      kong_wait_seconds: *kong_wait_seconds
  restart:
    short_description: Restart the gateway on this host
    description: Restarts Kong on this host. Run on one host at a time. Kong finishes in-flight requests before it restarts.
    options:
      kong_address: *kong_address
      kong_port: *kong_port
      kong_status_port: *kong_status_port
      kong_tls_enabled: *kong_tls_enabled
      kong_wait_seconds: *kong_wait_seconds
  drain:
    short_description: Drain and stop the gateway for maintenance
    description: >-
      Drains and stops Kong for maintenance. Run on one host at a time. Fails unless the other gateways are ready. Kong stops accepting connections,
      finishes in-flight requests and exits. It starts again at the next boot.
    options:
      kong_members: *kong_members
      kong_status_port: *kong_status_port
