---
argument_specs:
  main:
    short_description: Add TLS and authentication to a local HTTP server
    description:
      - >-
        Runs a dedicated HAProxy instance, the systemd unit C(sutazai-guard-<name>), as an authenticating proxy for a server that listens only on
        C(127.0.0.1). Each path can allow users with a password (HTTP basic authentication), hosts with a client certificate from the platform CA, or
        both.
      - The proxy serves its own Prometheus metrics (request rate, latency and errors) at C(/guard/metrics). Scraping requires a client certificate.
      - Other roles include this role. A host can run several of these proxies, in addition to the role C(haproxy).
    options: &options
      guard_name:
        description: Name of the protected service. Used in the names of the systemd unit and the configuration file.
        type: str
        required: true
      guard_rules:
        description: Access rules. The first rule whose path matches the request applies.
        type: list
        elements: dict
        required: true
        options:
          path:
            description: Path prefix that the rule matches.
            type: str
            required: true
          exact:
            description: Whether the rule matches only the path itself.
            type: bool
            default: false
          model:
            description: If set, the rule matches only requests whose header C(X-Sutazai-Model) has this name, percent-encoded.
            type: str
            default: ""
          port:
            description: Port of the backend server on C(127.0.0.1).
            type: int
            required: true
          users:
            description: Names of the users in O(main:guard_users) who can access the path with their password.
            type: list
            elements: str
            default: []
          hosts:
            description: Whether clients with a certificate from the platform CA can access the path.
            type: bool
            default: false
          host_groups:
            description: >-
              Limits C(hosts) to the members of these inventory groups and the proxy's own host. The proxy identifies a host by the subject of its
              certificate. A host in a group's C(_removed) group keeps its access, because it works until it is drained.
              If omitted, every host of the platform has access.
            type: list
            elements: str
          queued:
            description: >-
              Whether to limit concurrent requests to O(main:guard_parallel) and queue the rest. If all slots are in use, a request with the header
              C(X-Sutazai-No-Queue) set to C(1) gets HTTP 429 immediately. C(X-Sutazai-Waited-Ms) queues a request as if it had arrived that much earlier.
              A client that disconnects frees its slot.
            type: bool
            default: false
          slots:
            description: Replaces O(main:guard_parallel) for the rule's queue, unless it is V(0). Rules that share a queue need the same number.
            type: int
            default: 0
          queue_name:
            description: Name of a separate queue with its own slots. Queued rules with the same port and name share a queue.
            type: str
            default: ""
      guard_users:
        description: Users for HTTP basic authentication.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: User name. Can contain letters, digits, dots, hyphens and underscores.
            type: str
            required: true
          password:
            description: Password of the user.
            type: str
            required: true
            no_log: true
      guard_headers:
        description: Headers that the proxy sets in every request to the backend. A value must not contain a single quote.
        type: dict
        default: {}
      guard_close_on_error:
        description: >-
          Whether to close the connection without a response if the backend is down or returns 429 or a 5xx status. Use this option for clients that
          retry only after a connection error. It does not apply to queued rules.
        type: bool
        default: false
      guard_settings:
        description: Complete HAProxy configuration, for cases that O(main:guard_rules) cannot express. If set, the rules are ignored.
        type: str
        default: ""
      guard_settings_secret:
        description: Whether O(main:guard_settings) contains secrets. If so, the configuration appears in no output or diff.
        type: bool
        default: false
      guard_extra_files:
        description: Files that O(main:guard_settings) refers to, as entries for M(sutazai.platform.files). They are written before the configuration.
        type: list
        elements: dict
        default: []
      guard_address:
        description: Address on which the proxy listens for TLS connections.
        type: str
        default: "{{ platform_address }}"
      guard_port:
        description: Port on which the proxy listens.
        type: int
        required: true
      guard_connections_maximum:
        description: Maximum number of concurrent connections. Further connections wait.
        type: int
        default: 2000
      guard_answer_seconds:
        description: Timeout for a backend response, in seconds.
        type: int
        default: 60
      guard_stop_seconds:
        description: Grace period for in-flight requests when the proxy stops, in seconds. With 0, connections are closed immediately.
        type: int
        default: 0
      guard_parallel:
        description: Maximum number of concurrent requests for each queue. Platform hosts can read the number at C(/guard/slots).
        type: int
        default: 1
      guard_queue_maximum:
        description: Maximum queue length. When the queue is full, requests get HTTP 429.
        type: int
        default: 100
      guard_queue_seconds:
        description: Maximum time that a request waits in the queue before it gets HTTP 503, in seconds.
        type: int
        default: 60
      guard_tls_ca_file:
        description: CA certificate file used to verify client certificates.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      guard_tls_cert_file:
        description: >-
          Host certificate file, including the chain. The private key must have the same path with the extension C(.key). A renewed certificate is
          loaded without a restart.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      guard_tls_group:
        description: System group that has read access to the private key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      guard_tls_reload_directory:
        description: Directory of the reload hooks that the role C(pki) runs after it renews a certificate.
        type: path
        default: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
