---
argument_specs:
  main:
    short_description: Send the host's logs to VictoriaLogs
    description:
      - Runs a separate instance of Debian's C(rsyslog), which reads the journal and log files and sends each line to every store over TLS.
      - Each store has its own queue, so a store that is down delays no other store.
      - An existing C(rsyslog.service) is not changed. If the role installs the package, it prevents that service from starting.
    options: &options
      log_shipper_stores:
        description: URLs of the VictoriaLogs instances, as C(https://address:port). The default is the group C(logs).
        type: list
        elements: str
        default: >-
          {%- set urls = [] -%}
          {%- for host in groups['logs'] | default([]) -%}
          {%- set _ = urls.append('https://' ~ hostvars[host].platform_address ~ ':' ~ hostvars[host].victorialogs_port | default(9428)) -%}
          {%- endfor -%}
          {{ urls }}
      log_shipper_files:
        description: Log files to send in addition to the journal. Wildcards are allowed.
        type: list
        elements: str
        default: "{{ ['/var/log/rabbitmq/rabbit@*.log'] if 'rabbitmq' in group_names else [] }}"
      log_shipper_groups:
        description: System groups that the shipper needs to read O(log_shipper_files).
        type: list
        elements: str
        default: "{{ ['rabbitmq'] if 'rabbitmq' in group_names else [] }}"
      log_shipper_queue_bytes:
        description: Maximum disk space of the queue for each store, in bytes. A full queue drops new lines for its store.
        type: int
        default: 268435456
      log_shipper_metrics:
        description: Whether to write queue statistics for the C(exporter) role.
        type: bool
        default: "{{ groups['monitoring'] | default([]) | length > 0 }}"
      log_shipper_tls_ca_file:
        description: Path of the platform's CA bundle.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      log_shipper_tls_cert_file:
        description: Path of the host's TLS certificate, including the chain.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      log_shipper_tls_key_file:
        description: Path of the private key of the TLS certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      log_shipper_tls_group:
        description: System group with read access to the private key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
  verify:
    short_description: Check that the log shipper runs
    description: Checks that the service is active. Changes nothing.
    options: *options
  restart:
    short_description: Restart the log shipper on this host
    description: Restarts the shipper, which continues at its last position in the journal.
    options: *options
