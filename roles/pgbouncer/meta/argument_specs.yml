---
argument_specs:
  main:
    short_description: Install PgBouncer in front of the PostgreSQL server on this host
    description:
      - >-
        Installs PgBouncer in front of the PostgreSQL server on this host. PgBouncer pools TLS connections and authenticates users against PostgreSQL.
        The role registers a read-write and a read-only service in Consul, with health checks that query Patroni. Apply the patroni role to the host
        first.
      - When the host stops being the leader, PgBouncer disconnects its clients so that they reconnect to the new leader.
      - >-
        PgBouncer rejects clients that send the C(options) startup parameter, such as C(options=-csearch_path=...), because server connections are
        shared. Use C(ALTER ROLE ... SET), or C(SET LOCAL) in each transaction.
    options:
      pgbouncer_address:
        description: Address that PgBouncer listens on.
        type: str
        default: 0.0.0.0
      pgbouncer_port: &pgbouncer_port
        description: Port that PgBouncer listens on.
        type: int
        default: 6432
      pgbouncer_members: &pgbouncer_members
        description: Inventory names of the PostgreSQL cluster members.
        type: list
        default: '{{ groups[''postgresql''] }}'
        elements: str
      pgbouncer_removed_members: &pgbouncer_removed_members
        description: Hosts to remove from the cluster, or already removed. They must not be in the group C(postgresql).
        type: list
        default: '{{ groups[''postgresql_removed''] | default([]) }}'
        elements: str
      pgbouncer_postgresql_port: &pgbouncer_postgresql_port
        description: Port of the PostgreSQL server on this host.
        type: int
        default: '{{ platform_postgresql_port | default(5432) }}'
      pgbouncer_postgresql_superuser: &pgbouncer_postgresql_superuser
        description: Name of the PostgreSQL superuser. The role connects as this user through the Unix socket.
        type: str
        default: '{{ platform_postgresql_superuser | default(''postgres'') }}'
      pgbouncer_postgresql_max_connections:
        description: The cluster's C(max_connections). The default pool sizes are calculated from this value.
        type: int
        default: '{{ platform_postgresql_max_connections | default(200) }}'
      pgbouncer_patroni_port: &pgbouncer_patroni_port
        description: Port of Patroni's REST API.
        type: int
        default: '{{ platform_patroni_port | default(8008) }}'
      pgbouncer_tls_ca_file: &pgbouncer_tls_ca_file
        description: CA certificate file used to verify PostgreSQL's certificate.
        type: path
        default: '{{ platform_tls_ca_file | default(''/etc/sutazai/pki/ca.crt'') }}'
      pgbouncer_tls_cert_file:
        description: TLS certificate file of the host, including the chain.
        type: path
        default: '{{ platform_tls_cert_file | default(''/etc/sutazai/pki/host.crt'') }}'
      pgbouncer_tls_key_file:
        description: Private key file of the TLS certificate.
        type: path
        default: '{{ platform_tls_key_file | default(''/etc/sutazai/pki/host.key'') }}'
      pgbouncer_tls_reload_directory:
        description: Directory of the hook scripts that run after a certificate renewal.
        type: path
        default: '{{ platform_tls_directory | default(''/etc/sutazai/pki'') }}/reload.d'
      pgbouncer_auth_user: &pgbouncer_auth_user
        description: User that PgBouncer uses to look up password hashes (C(auth_user)). This user has no other privileges.
        type: str
        default: pgbouncer_auth
      pgbouncer_auth_password: &pgbouncer_auth_password
        description: Password of the authentication user (secret).
        type: str
        required: true
        no_log: true
      pgbouncer_auth_database: &pgbouncer_auth_database
        description: Database in which the authentication query runs (C(auth_dbname)).
        type: str
        default: postgres
      pgbouncer_stats_users:
        description: Users that can read PgBouncer's statistics (C(stats_users)).
        type: list
        default: []
        elements: str
      pgbouncer_pool_mode:
        description: Pooling mode, which determines when a server connection is returned to the pool.
        type: str
        default: transaction
        choices:
          - transaction
          - session
          - statement
      pgbouncer_max_client_connections:
        description: Maximum number of concurrent client connections.
        type: int
        default: 5000
      pgbouncer_max_database_connections:
        description: Maximum number of server connections per database.
        type: int
        default: '{{ [pgbouncer_postgresql_max_connections | int - 30, 1] | max }}'
      pgbouncer_default_pool_size:
        description: Maximum number of server connections per user and database.
        type: int
        default: '{{ [pgbouncer_max_database_connections | int // 3, 1] | max }}'
      pgbouncer_min_pool_size:
        description: Minimum number of server connections to keep in a pool that has clients.
        type: int
        default: 2
      pgbouncer_reserve_pool_size:
        description: Number of additional server connections that a pool can open when clients are waiting.
        type: int
        default: '{{ [pgbouncer_max_database_connections | int // 10, 1] | max }}'
      pgbouncer_reserve_pool_timeout_seconds:
        description: How long a client waits before PgBouncer uses the reserve pool.
        type: int
        default: 3
      pgbouncer_max_prepared_statements:
        description: >-
          Number of prepared statements to cache per connection, so that prepared statements work with transaction pooling. Requires PgBouncer 1.21.
        type: int
        default: 200
      pgbouncer_server_login_retry_seconds:
        description: How long to wait before retrying a failed login to PostgreSQL. Clients get the cached error in the meantime.
        type: float
        default: 0.2
      pgbouncer_server_connect_timeout_seconds:
        description: Timeout for connecting to PostgreSQL.
        type: int
        default: 3
      pgbouncer_server_idle_timeout_seconds:
        description: Idle time after which a server connection is closed.
        type: int
        default: 600
      pgbouncer_server_lifetime_seconds:
        description: Age after which a server connection is replaced.
        type: int
        default: 3600
      pgbouncer_query_wait_timeout_seconds:
        description: Maximum time that a client waits for a server connection. Also applies while PgBouncer is paused.
        type: int
        default: 30
      pgbouncer_client_login_timeout_seconds:
        description: Timeout for a client to log in.
        type: int
        default: 15
      pgbouncer_tcp_user_timeout_seconds:
        description: How long transmitted data can remain unacknowledged before the TCP connection is closed.
        type: int
        default: 15
      pgbouncer_extra_settings:
        description: Additional settings for the C([pgbouncer]) section of C(pgbouncer.ini).
        type: dict
        default: {}
      pgbouncer_databases:
        description: Per-database settings, as a mapping from database name to options such as C(pool_size=5).
        type: dict
        default: {}
      pgbouncer_watchdog_enabled:
        description: >-
          Whether a watchdog restarts a hung PgBouncer, and switches over from a leader whose PgBouncer is stopped or that has lost its link to a
          replica. It needs O(pgbouncer_register_service).
        type: bool
        default: true
      pgbouncer_open_files_limit:
        description: Maximum number of open files for PgBouncer. In a container, the container runtime's limit applies.
        type: int
        default: 65536
      pgbouncer_register_service: &pgbouncer_register_service
        description: Whether to register the read-write and read-only services in Consul.
        type: bool
        default: '{{ groups[''consul_servers''] | default([]) | length > 0 }}'
      pgbouncer_service_rw: &pgbouncer_service_rw
        description: Name of the read-write Consul service, which resolves to the leader only.
        type: str
        default: postgresql-rw
      pgbouncer_service_ro: &pgbouncer_service_ro
        description: Name of the read-only Consul service, which resolves to the replicas. The name does not resolve while no replica is healthy.
        type: str
        default: postgresql-ro
      pgbouncer_service_ro_path:
        description: >-
          Patroni REST API endpoint for the health check of the read-only service. With V(/read-only), the service also includes the leader.
          V(/read-only) is the default for a single-member cluster.
        type: str
        default: "{{ '/replica?lag=100MB' if pgbouncer_members | length > 1 else '/read-only' }}"
      pgbouncer_service_check_interval_seconds:
        description: Interval of the Consul health checks that query Patroni.
        type: int
        default: 1
      pgbouncer_service_domain: &pgbouncer_service_domain
        description: DNS domain of the Consul services.
        type: str
        default: service.consul
      pgbouncer_health_timeout_seconds: &pgbouncer_health_timeout_seconds
        description: How long the health checks wait for a leader, for PgBouncer and for DNS.
        type: int
        default: 60
  verify:
    short_description: Check that PostgreSQL is reachable through PgBouncer and that the read-write service resolves to the leader
    description:
      - Checks that PostgreSQL is reachable through PgBouncer and that the read-write service resolves to the leader. Changes nothing.
    options:
      pgbouncer_members: *pgbouncer_members
      pgbouncer_removed_members: *pgbouncer_removed_members
      pgbouncer_port: *pgbouncer_port
      pgbouncer_patroni_port: *pgbouncer_patroni_port
      pgbouncer_tls_ca_file: *pgbouncer_tls_ca_file
      pgbouncer_auth_user: *pgbouncer_auth_user
      pgbouncer_auth_password: *pgbouncer_auth_password
      pgbouncer_auth_database: *pgbouncer_auth_database
      pgbouncer_register_service: *pgbouncer_register_service
      pgbouncer_service_rw: *pgbouncer_service_rw
      pgbouncer_service_domain: *pgbouncer_service_domain
      pgbouncer_health_timeout_seconds: *pgbouncer_health_timeout_seconds
  restart:
    short_description: Restart PgBouncer on this host
    description:
      - Restarts PgBouncer on this host. Clients are disconnected and must reconnect.
    options: &restart
      pgbouncer_members: *pgbouncer_members
      pgbouncer_removed_members: *pgbouncer_removed_members
      pgbouncer_port: *pgbouncer_port
      pgbouncer_patroni_port: *pgbouncer_patroni_port
      pgbouncer_tls_ca_file: *pgbouncer_tls_ca_file
      pgbouncer_auth_user: *pgbouncer_auth_user
      pgbouncer_auth_password: *pgbouncer_auth_password
      pgbouncer_auth_database: *pgbouncer_auth_database
      pgbouncer_register_service: *pgbouncer_register_service
      pgbouncer_service_rw: *pgbouncer_service_rw
      pgbouncer_service_domain: *pgbouncer_service_domain
      pgbouncer_health_timeout_seconds: *pgbouncer_health_timeout_seconds
  drain:
    short_description: Stop PgBouncer
    description: Stops PgBouncer. Clients are disconnected and must reconnect through another member. PgBouncer starts again at the next boot.
    options: {}
  upgrade_plan:
    short_description: Compare the running and available versions of PgBouncer
    description: >-
      Compares the running and available versions of PgBouncer. Stores the result in C(__pgbouncer_upgrade) for the C(upgrade) entry point. Changes
      nothing.
    options: {}
  upgrade:
    short_description: Upgrade and restart PgBouncer on this host
    description: >-
      Upgrades PgBouncer. Follows the same steps as the C(restart) entry point, and installs the new package while the service is stopped. Run after
      C(upgrade_plan), on one host at a time.
    options: *restart
  pause:
    short_description: Pause PgBouncer on this host
    description:
      - Pauses PgBouncer on this host. Waits for running transactions to finish. New queries wait for at most C(pgbouncer_query_wait_timeout_seconds).
    options:
      pgbouncer_port: *pgbouncer_port
  resume:
    short_description: Resume PgBouncer on this host
    description:
      - Resumes PgBouncer on this host. Run after C(pause). Waiting queries continue.
    options:
      pgbouncer_port: *pgbouncer_port
  rotate:
    short_description: Set the password of the authentication user to the value in the inventory
    description: >-
      Sets the password of the authentication user to the value in the inventory. Run on all hosts in one play, before C(rotate_reload). Rewrites all
      PgBouncer configuration files, so pass the same options as for C(main).
    options:
      pgbouncer_members: *pgbouncer_members
      pgbouncer_postgresql_port: *pgbouncer_postgresql_port
      pgbouncer_postgresql_superuser: *pgbouncer_postgresql_superuser
      pgbouncer_patroni_port: *pgbouncer_patroni_port
      pgbouncer_tls_ca_file: *pgbouncer_tls_ca_file
      pgbouncer_auth_user: *pgbouncer_auth_user
      pgbouncer_auth_password: *pgbouncer_auth_password
      pgbouncer_auth_database: *pgbouncer_auth_database
      pgbouncer_health_timeout_seconds: *pgbouncer_health_timeout_seconds
  rotate_reload:
    short_description: Reload PgBouncer on this host to apply the new password
    description: Reloads PgBouncer on this host to apply the new password. Run on one host at a time. Clients stay connected.
    options:
      pgbouncer_members: *pgbouncer_members
      pgbouncer_port: *pgbouncer_port
      pgbouncer_patroni_port: *pgbouncer_patroni_port
      pgbouncer_tls_ca_file: *pgbouncer_tls_ca_file
      pgbouncer_auth_user: *pgbouncer_auth_user
      pgbouncer_auth_password: *pgbouncer_auth_password
      pgbouncer_auth_database: *pgbouncer_auth_database
      pgbouncer_register_service: *pgbouncer_register_service
      pgbouncer_service_rw: *pgbouncer_service_rw
      pgbouncer_service_domain: *pgbouncer_service_domain
      pgbouncer_health_timeout_seconds: *pgbouncer_health_timeout_seconds
  retire:
    short_description: Permanently stop PgBouncer on a host that was removed from the cluster
    description:
      - >-
        Permanently stops PgBouncer on a host that was removed from the cluster. Deregisters the services from Consul first. Keeps the package and the
        configuration.
    options:
      pgbouncer_register_service: *pgbouncer_register_service
      pgbouncer_service_rw: *pgbouncer_service_rw
      pgbouncer_service_ro: *pgbouncer_service_ro
  export:
    short_description: Export the running configuration as role variables
    description:
      - Exports the running configuration as role variables. The result is in the fact C(pgbouncer_export). Changes nothing.
    options:
      pgbouncer_port: *pgbouncer_port
