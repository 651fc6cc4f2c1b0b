---
argument_specs:
  main:
    short_description: Run one Redis for each application
    description:
      - >-
        Runs a Redis server and a sentinel on each member for every application that uses Redis. One server is the master, and the others are
        its replicas. Connections need TLS, a host certificate and a password.
      - The servers are independent of the role C(redis), and can share hosts with it. Each host checks its servers every minute, and backs them up daily.
    options: &options
      application_redis_applications:
        description: The plan of the applications, which contains secrets. The default is computed from the variable C(applications).
        type: list
        elements: dict
      application_redis_members:
        description: Hosts that run the servers. Use at least 3, or 1 for a trial.
        type: list
        elements: str
        default: "{{ groups['application_redis'] }}"
      application_redis_maxmemory_bytes:
        description: Memory limit for the data of an application that sets no C(maxmemory), in bytes.
        type: int
        default: 268435456
      application_redis_accept_low_maxmemory:
        description: >-
          Whether to continue although an application's data exceeds a lowered C(maxmemory). Redis then deletes keys or rejects writes. Set it with
          C(-e) for one run.
        type: bool
        default: false
      application_redis_down_after_seconds:
        description: How long a master may be unreachable before a replica replaces it, in seconds. The minimum is 5.
        type: int
        default: 5
      application_redis_timeout_seconds:
        description: How long to wait for replication to start, for a failover, and for a restarted server to catch up, in seconds.
        type: int
        default: 120
      application_redis_verify_wait_seconds:
        description: How long the health check retries while it finds problems, in seconds.
        type: int
        default: 30
      application_redis_tls_ca_file:
        description: CA bundle that verifies servers and clients.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      application_redis_tls_cert_file:
        description: The host's certificate.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      application_redis_tls_key_file:
        description: The host's private key.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      application_redis_tls_group:
        description: System group that may read the private key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      application_redis_tls_reload_directory:
        description: Directory of the scripts that run after a certificate renewal.
        type: path
        default: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
  verify:
    short_description: Check that each application has one master, replicas in sync, and sentinels that agree
    options: *options
  restart:
    short_description: Restart this host's servers and sentinels, after replicas have replaced its masters
    options: *options
  drain:
    short_description: Stop this host's servers and sentinels, after replicas have replaced its masters
    options: *options
  spare:
    short_description: Check that each application's Redis is available without one member
    options:
      <<: *options
      application_redis_spared_member:
        description: The member that may be down.
        type: str
        required: true
