---
argument_specs:
  main:
    short_description: A load balancer with HAProxy on this host
    description:
      - >-
        Installs Debian's HAProxy, which takes clients' TLS, limits how often each may ask, and passes requests on to the gateways.
      - >-
        Its configuration is checked before it takes the old one's place, and read by a reload that no connection notices. A certificate that
        has expired or isn't that of its key is refused before anything changes.
    options: &options
      haproxy_address:
        description: Address that clients reach it at; V(*) for every address of the host, so that the virtual one may come and go.
        type: str
        default: "*"
      haproxy_port:
        description: Port for HTTPS.
        type: int
        default: 443
      haproxy_redirect_port:
        description: Port on which HTTP is sent to HTTPS; 0 for none.
        type: int
        default: 80
      haproxy_status_port:
        description: Port of C(/health), C(/metrics) and C(/stats), in plain text, on the platform's address and loopback.
        type: int
        default: 8404
      haproxy_status_networks:
        description: Networks that may see metrics and statistics.
        type: list
        elements: str
        default: "{{ [platform_subnet | default(platform_address), '127.0.0.0/8'] }}"
      haproxy_members:
        description: The load balancers, which count clients' requests together.
        type: list
        elements: str
        default: "{{ groups['load_balancers'] }}"
      haproxy_peers_port:
        description: Port on which they tell each other their counts, with mutual TLS.
        type: int
        default: 10000
      haproxy_gateways:
        description: Where requests go.
        type: list
        elements: str
        default: "{{ groups['gateways'] | default([]) }}"
      haproxy_gateways_port:
        description: Port of the gateways, which speak TLS there.
        type: int
        default: 8443
      haproxy_gateways_status_port:
        description: Port of their O(haproxy_gateways_status_path), in plain text.
        type: int
        default: 8100
      haproxy_gateways_status_path:
        description: Path that a gateway answers with 200 when it takes requests.
        type: str
        default: /status/ready
      haproxy_tcp_frontends:
        description: More ports, whose connections are passed on as they are.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Its name, in lower case.
            type: str
            required: true
          port:
            description: Port that it listens on.
            type: int
            required: true
          servers:
            description: Where connections go, each C({name, address, port}).
            type: list
            elements: dict
            required: true
          connections_maximum:
            description: Connections at once.
            type: int
      haproxy_tls_cert_file:
        description: Certificate that clients are shown, with its chain. Its key lies beside it, with the same name and C(.key).
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      haproxy_tls_minimum_version:
        description: Lowest version of TLS that clients may speak.
        type: str
        choices: [TLSv1.2, TLSv1.3]
        default: TLSv1.2
      haproxy_platform_ca_file:
        description: The platform's authority, by which gateways and the other load balancers are verified.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      haproxy_platform_cert_file:
        description: The host's certificate for the other load balancers. Its key lies beside it, with the same name and C(.key).
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      haproxy_tls_reload_directory:
        description: Where the role C(pki) looks for what is to be called when a certificate has been renewed.
        type: path
        default: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
      haproxy_proxies:
        description: >-
          Addresses and networks of proxies in front of the load balancers. The last address in their C(X-Forwarded-For) is taken for the client's, so
          they have to set it.
        type: list
        elements: str
        default: []
      haproxy_rate_limits_enabled:
        description: Whether clients are limited.
        type: bool
        default: true
      haproxy_client_requests_per_second:
        description: Requests a second that an address may send, over ten seconds. More get 429.
        type: int
        default: 100
      haproxy_key_requests_per_second:
        description: Requests a second with the same API key, over ten seconds.
        type: int
        default: 200
      haproxy_traced_percent:
        description: Of the requests, how many gateways, agents and workers record in traces, from 0 to 100. The others have an id, too, for the logs.
        type: int
        default: 100
      haproxy_key_header:
        description: Header that has the API key.
        type: str
        default: X-API-Key
      haproxy_routes:
        description: >-
          The gateways' table of routes. If it has C(consumers), a key ends here: gateways get its SHA-256, and neither it nor C(Authorization).
        type: dict
        default: "{{ lookup('sutazai.platform.host_variable', 'gateway_routes', host=haproxy_gateways | first | default(''), default={}) }}"
      haproxy_connections_maximum:
        description: Connections at once.
        type: int
        default: 20000
      haproxy_request_body_maximum_bytes:
        description: Largest body of a request, in bytes, by its C(Content-Length). More get 413.
        type: int
        default: 10485760
      haproxy_connect_timeout_seconds:
        description: How long a gateway may take to accept a connection, in seconds.
        type: int
        default: 2
      haproxy_client_timeout_seconds:
        description: How long a client may be silent, in seconds.
        type: int
        default: 60
      haproxy_server_timeout_seconds:
        description: How long a gateway may be silent, in seconds. A model may think for minutes.
        type: int
        default: 600
      haproxy_drain_seconds:
        description: How long connections may go on after a reload, in seconds. Longer than the longest answer.
        type: int
        default: 630
      haproxy_stop_seconds:
        description: How long requests may go on when it is stopped or restarted, in seconds.
        type: int
        default: 30
      haproxy_register_service:
        description: Whether it is registered in Consul.
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      haproxy_service:
        description: Its name in Consul.
        type: str
        default: edge
      haproxy_state_file:
        description: File that says for keepalived whether HAProxy is down (1) or up (0).
        type: path
        default: /run/sutazai-haproxy-down
      haproxy_wait_seconds:
        description: How long to wait until it answers, in seconds.
        type: int
        default: 30
  verify:
    short_description: Whether the load balancer is up and sees a gateway
    description: Asks it; changes nothing.
    options: *options
  restart:
    short_description: Restart the load balancer
    description: For one host at a time. Where there is a virtual address, keepalived moves it away first.
    options: *options
  drain:
    short_description: End what has begun, and stop HAProxy
    description: For one host, after keepalived there has given the virtual address away. It starts again with the host.
    options: *options
  upgrade_plan:
    short_description: See which HAProxy runs on this host, and which is to
    description: Registers C(__haproxy_upgrade), which C(upgrade) goes by. Changes nothing.
    options: {}
  upgrade:
    short_description: Restart HAProxy as the version that is wanted
    description: As C(restart), with the package replaced while it is stopped. After C(upgrade_plan). For one host at a time.
    options: *options
