---
argument_specs:
  main:
    short_description: Install Prometheus with the platform's alert rules
    description:
      - >-
        Runs Debian's C(prometheus) with TLS and HTTP basic authentication. Every host of the group scrapes the same targets and evaluates the same
        rules. If one host is lost, only the metrics stored on that host are lost.
      - Services with the Consul metadata C(metrics_port) are discovered automatically. The Consul agents are static targets from the inventory, so
        Prometheus can detect a host that is down.
      - Serves the status page at C(/user/), and probes the API with the blackbox exporter.
      - See C(docs/alerts.md) for the runbook of each alert.
    options: &options
      prometheus_members:
        description: Hosts that run Prometheus. The instances also scrape each other.
        type: list
        elements: str
        default: "{{ groups['monitoring'] | default([]) }}"
      prometheus_hosts:
        description: Hosts to monitor. An unreachable host raises the alert C(HostDown).
        type: list
        elements: str
        default: "{{ groups['all'] | difference(groups['consul_servers_removed'] | default([])) | sort }}"
      prometheus_address:
        description: IP address on which Prometheus listens for TLS connections.
        type: str
        default: "{{ platform_address }}"
      prometheus_port:
        description: TCP port on which Prometheus listens.
        type: int
        default: 9090
      prometheus_user:
        description: User name for HTTP basic authentication.
        type: str
        default: operator
      prometheus_password:
        description: Password of O(prometheus_user). Must have at least 16 characters and at most 72 bytes.
        type: str
        required: true
        no_log: true
      prometheus_interval_seconds:
        description: Scrape interval and rule evaluation interval, in seconds.
        type: int
        default: 10
      prometheus_retention_days:
        description: Retention period of metrics, in days.
        type: int
        default: 15
      prometheus_retention_max_disk_percent:
        description: >-
          Share of the disk that replaces C(prometheus_retention_max_bytes) if it is smaller. With 0, the size of the disk is ignored.
        type: int
        default: 0
      prometheus_retention_max_bytes:
        description: Maximum size of the stored metrics, in bytes. At this size, the oldest data is deleted before the retention period ends.
        type: int
        default: 10737418240
      prometheus_data_directory:
        description: Directory in which metrics are stored.
        type: path
        default: /var/lib/prometheus/metrics2
      prometheus_alertmanagers:
        description: Alertmanager instances, as C(address:port). Every instance receives all alerts.
        type: list
        elements: str
        default: >-
          {{ groups['monitoring'] | default([]) | map('extract', hostvars, 'platform_address')
             | map('regex_replace', '^(.*:.*)$', '[\1]') | map('regex_replace', '$', ':9093') | list }}
      prometheus_stores:
        description: VictoriaMetrics instances for long-term storage, as C(address:port). Every instance receives all metrics by remote write.
        type: list
        elements: str
        default: >-
          {{ groups['victoriametrics'] | default([]) | map('extract', hostvars, 'platform_address')
             | map('regex_replace', '^(.*:.*)$', '[\1]') | map('regex_replace', '$', ':8428') | list }}
      prometheus_store_user:
        description: User name for remote write to VictoriaMetrics.
        type: str
        default: operator
      prometheus_store_password:
        description: Password of O(prometheus_store_user).
        type: str
        no_log: true
      prometheus_external_url:
        description: >-
          URL at which operators' browsers reach this instance, without a path. Links in notifications start with it. The default is the host's
          address and port.
        type: str
        default: "https://{{ __prometheus_host }}:{{ prometheus_port }}"
      prometheus_latency_objective_seconds:
        description: Time within which 99 % of the requests to models must be complete, including the whole stream.
        type: int
        choices: [1, 5, 10, 30, 60, 120, 300, 600]
        default: 120
      prometheus_probe_urls:
        description: >-
          URLs that each monitoring host requests every 15 seconds. The default is C(/v1/models) at the virtual IP address, or else at each load
          balancer.
        type: list
        elements: str
        default: "{{ __prometheus_edge_urls }}"
      prometheus_probe_key:
        description: API key of the probe. Without a key, the probe accepts the status 401, and so tests only the load balancers.
        type: str
        no_log: true
        default: ""
      prometheus_probe_ca_file:
        description: >-
          CA bundle that verifies the load balancers' certificate. If empty, the host's trust store is used. That is the default if
          C(haproxy_tls_cert_file) is set.
        type: str
        default: "{{ '' if __prometheus_edge_has_own_certificate else prometheus_tls_ca_file }}"
      prometheus_probe_server_name:
        description: >-
          Name that the load balancers' certificate must have. If empty, it must have the probed address. With C(haproxy_tls_cert_file), the default
          is the name in C(platform_edge_url), or else C(platform_edge_address).
        type: str
        default: "{{ __prometheus_edge_name if __prometheus_edge_has_own_certificate else '' }}"
      prometheus_extra_rules:
        description: Additional rule groups, in Prometheus format.
        type: list
        elements: dict
        default: []
      prometheus_extra_jobs:
        description: >-
          Additional C(scrape_configs) entries, in Prometheus format. Debian's build lacks most service discoveries, such as C(consul_sd_configs).
        type: list
        elements: dict
        default: []
      prometheus_tls_ca_file:
        description: Path of the CA bundle that verifies the certificates of other services.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      prometheus_tls_cert_file:
        description: Path of the host's TLS certificate, including the chain.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      prometheus_tls_key_file:
        description: Path of the private key of the TLS certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      prometheus_tls_group:
        description: System group with read access to the private key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      prometheus_service:
        description: Consul service name.
        type: str
        default: prometheus
      prometheus_wait_seconds:
        description: Time to wait for Prometheus to respond, in seconds.
        type: int
        default: 60
  verify:
    short_description: Check that Prometheus has loaded its configuration and requires authentication
    description: Checks that Prometheus has loaded its configuration and requires authentication. Changes nothing.
    options: *options
  restart:
    short_description: Restart Prometheus on this host
    description: Restarts Prometheus on this host. The other instances keep scraping during the restart.
    options: *options
  drain:
    short_description: Stop Prometheus on this host
    description: Stops Prometheus on this host. Run on one host at a time. The service starts again at the next boot.
    options: *options
