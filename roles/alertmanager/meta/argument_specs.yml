---
argument_specs:
  main:
    short_description: Install Alertmanager to send alert notifications
    description:
      - Runs Debian's C(prometheus-alertmanager) as a cluster. Every Prometheus sends its alerts to all instances, which deduplicate the
        notifications. During a network partition, notifications may be sent twice.
      - Clients need a certificate from the platform's CA, which every host has. To list alerts, run
        C(amtool --http.config.file=/etc/prometheus/amtool-http.yml --alertmanager.url=https://ADDRESS:9093 alert) on a host of the group.
    options: &options
      alertmanager_members:
        description: Hosts that run Alertmanager.
        type: list
        elements: str
        default: "{{ groups['monitoring'] | default([]) }}"
      alertmanager_address:
        description: IP address on which Alertmanager listens for TLS connections.
        type: str
        default: "{{ platform_address }}"
      alertmanager_port:
        description: TCP port on which Alertmanager listens.
        type: int
        default: 9093
      alertmanager_cluster_port:
        description: TLS port for cluster communication between the instances.
        type: int
        default: 9094
      alertmanager_receivers:
        description: >-
          Default notification receivers. Each entry has exactly one key, the name of an Alertmanager integration such as C(email), C(webhook),
          C(slack), C(pagerduty) or C(telegram). The value is that integration's configuration, as described in the Alertmanager manual.
          Without a receiver, alerts appear only on the status page, and preflight prints a warning.
        type: list
        elements: dict
        default: []
      alertmanager_watchdog:
        description: >-
          Dead man's switch. This external receiver is notified every minute and must raise an alarm when the notifications stop. The format is the
          same as for an entry of O(alertmanager_receivers).
        type: dict
        default: {}
      alertmanager_routes:
        description: Routes that send matching alerts to other receivers instead of O(alertmanager_receivers). The first matching route is used.
        type: list
        elements: dict
        default: []
        options:
          matchers:
            description: Label matchers that select the alerts, such as C(severity="warning").
            type: list
            elements: str
            required: true
          receivers:
            description: Receivers of the matching alerts, in the same format as O(alertmanager_receivers).
            type: list
            elements: dict
            required: true
      alertmanager_external_url:
        description: URL that the title of a notification links to. The default is this host's status page, because Debian's Alertmanager has no web UI.
        type: str
        default: "{{ __alertmanager_prometheus_url }}/user"
      alertmanager_templates:
        description: Contents of notification template files, in Alertmanager's template language. Tag each entry with C(!unsafe).
        type: list
        elements: str
        default: []
      alertmanager_repeat_hours:
        description: Interval at which the notification for a firing alert is repeated, in hours.
        type: int
        default: 4
      alertmanager_tls_ca_file:
        description: Path of the CA bundle that verifies client certificates.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      alertmanager_tls_cert_file:
        description: Path of the host's TLS certificate, including the chain.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      alertmanager_tls_key_file:
        description: Path of the private key of the TLS certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      alertmanager_tls_group:
        description: System group with read access to the private key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      alertmanager_register_service:
        description: Whether to register Alertmanager as a Consul service.
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      alertmanager_service:
        description: Consul service name.
        type: str
        default: alertmanager
      alertmanager_wait_seconds:
        description: Time to wait until Alertmanager responds and lists all its peers, in seconds.
        type: int
        default: 60
  verify:
    short_description: Check that Alertmanager is running and lists all its peers
    description: Checks that Alertmanager is running and lists all its peers. Changes nothing.
    options: *options
  restart:
    short_description: Restart Alertmanager on this host
    description: Restarts Alertmanager on this host. The other instances keep sending notifications during the restart.
    options: *options
  drain:
    short_description: Stop Alertmanager on this host
    description: Stops Alertmanager on this host. Run on one host at a time. The service starts again at the next boot.
    options: *options
