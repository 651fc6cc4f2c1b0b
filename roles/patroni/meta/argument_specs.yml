---
argument_specs:
  main:
    short_description: Install PostgreSQL and Patroni as a member of a high-availability cluster
    description:
      - >-
        Installs PostgreSQL and Patroni, and manages the cluster's settings, users and databases. All members start together, and the C(initialize)
        key in Consul decides which member bootstraps the cluster. An interrupted run is safe to repeat.
      - >-
        The role restarts nothing. If a change needs a restart, C(sutazai.platform.database) does a rolling restart. It restarts the replicas first, and
        the leader last after a switchover.
      - If the data directory belongs to another cluster, the role fails and leaves the data unchanged.
    options:
      patroni_members: &patroni_members
        description: Inventory names of the cluster members.
        type: list
        default: '{{ groups[''postgresql''] }}'
        elements: str
      patroni_removed_members: &patroni_removed_members
        description: >-
          Hosts to remove from the cluster, or already removed. They must not be in the group C(postgresql). C(sutazai.platform.scale_database) removes
          them.
        type: list
        default: '{{ groups[''postgresql_removed''] | default([]) }}'
        elements: str
      patroni_scope: &patroni_scope
        description: Name of the Patroni cluster (C(scope)). Patroni also uses it as its service name in Consul.
        type: str
        default: '{{ platform_postgresql_scope | default(''postgresql'') }}'
      patroni_address:
        description: Address that the other members use to connect to this member.
        type: str
        default: '{{ platform_address }}'
      patroni_postgresql_port: &patroni_postgresql_port
        description: Port that PostgreSQL listens on.
        type: int
        default: '{{ platform_postgresql_port | default(5432) }}'
      patroni_rest_port: &patroni_rest_port
        description: Port of Patroni's REST API.
        type: int
        default: '{{ platform_patroni_port | default(8008) }}'
      patroni_data_directory: &patroni_data_directory
        description: >-
          PostgreSQL data directory. If empty, C(/var/lib/postgresql/<version>/<scope>) is used. On a dedicated disk, use a subdirectory of the mount
          point. The role never overwrites another cluster's data.
        type: path
        default: '{{ platform_postgresql_data_directory | default('''') }}'
      patroni_locale:
        description: >-
          Locale of a new cluster. The role generates the locale if it is missing. A locale that does not depend on the C library's version, such as
          V(C.UTF-8), keeps indexes valid across operating system upgrades.
        type: str
        default: C.UTF-8
      patroni_extra_locales:
        description: >-
          Further UTF-8 locales that the role generates on every member, for migrated or restored databases. The default is the locale of the
          official PostgreSQL image. A running PostgreSQL may need a restart to use a new locale.
        type: list
        elements: str
        default: [en_US.UTF-8]
      patroni_tls_ca_file: &patroni_tls_ca_file
        description: CA certificate file used to verify members and clients.
        type: path
        default: '{{ platform_tls_ca_file | default(''/etc/sutazai/pki/ca.crt'') }}'
      patroni_tls_cert_file: &patroni_tls_cert_file
        description: TLS certificate file of the host, including the chain.
        type: path
        default: '{{ platform_tls_cert_file | default(''/etc/sutazai/pki/host.crt'') }}'
      patroni_tls_key_file: &patroni_tls_key_file
        description: Private key file of the TLS certificate.
        type: path
        default: '{{ platform_tls_key_file | default(''/etc/sutazai/pki/host.key'') }}'
      patroni_tls_group:
        description: System group that can read the private key.
        type: str
        default: '{{ platform_tls_group | default(''sutazai-tls'') }}'
      patroni_tls_reload_directory:
        description: Directory of the hook scripts that run after a certificate renewal.
        type: path
        default: '{{ platform_tls_directory | default(''/etc/sutazai/pki'') }}/reload.d'
      patroni_consul_url: &patroni_consul_url
        description: URL of the Consul agent on this host. Do not point Patroni at a remote Consul server.
        type: str
        default: http://127.0.0.1:8500
      patroni_consul_servers:
        description:
          - Consul servers that Patroni uses through a local proxy while the local agent cannot reach the Consul leader.
          - If empty, no proxy is installed or used. Disable an existing C(sutazai-guard-patroni-consul) after the run.
        type: list
        elements: str
        default: "{{ groups['consul_servers'] | default([]) if patroni_consul_url == __patroni_platform_consul_url else [] }}"
      patroni_consul_proxy_port:
        description: Loopback port of the proxy for O(patroni_consul_servers).
        type: int
        default: 8510
      patroni_consul_acl: &patroni_consul_acl
        description: Whether to create a Consul ACL token for Patroni.
        type: bool
        default: '{{ groups[''consul_servers''] | default([]) | length > 0 }}'
      patroni_consul_api_host: &patroni_consul_api_host
        description: Inventory host that calls the Consul API to create the token.
        type: str
        default: '{{ groups[''consul_servers''] | default([inventory_hostname], true) | first }}'
      patroni_consul_management_token: &patroni_consul_management_token
        description: Consul management token (secret), used to create Patroni's token.
        type: str
        no_log: true
      patroni_reissue_consul_token_before: &patroni_reissue_consul_token_before
        description: Rotate Patroni's Consul token if it was created before this Unix timestamp. C(sutazai.platform.rotate_secrets) sets this variable.
        type: int
        default: "{{ platform_consul_reissue_tokens_before | default(0) }}"
      patroni_retire_former_consul_token: &patroni_retire_former_consul_token
        description: Whether to delete the old Consul token after a rotation. C(sutazai.platform.rotate_secrets) enables this in its last step.
        type: bool
        default: "{{ platform_consul_retire_former_tokens | default(false) }}"
      patroni_register_service:
        description: Whether Patroni registers each member in Consul. The service is named after C(patroni_scope) and tagged with the member's role.
        type: bool
        default: true
      patroni_superuser: &patroni_superuser
        description: Name of the PostgreSQL superuser. The superuser can connect only through the Unix socket.
        type: str
        default: '{{ platform_postgresql_superuser | default(''postgres'') }}'
      patroni_superuser_password: &patroni_superuser_password
        description: Password of the superuser (secret).
        type: str
        required: true
        no_log: true
      patroni_replication_user: &patroni_replication_user
        description: Name of the user for streaming replication.
        type: str
        default: replicator
      patroni_replication_password: &patroni_replication_password
        description: Password of the replication user (secret).
        type: str
        required: true
        no_log: true
      patroni_rewind_user: &patroni_rewind_user
        description: Name of the user that runs C(pg_rewind) on an old leader.
        type: str
        default: rewind
      patroni_rewind_password: &patroni_rewind_password
        description: Password of the rewind user (secret).
        type: str
        required: true
        no_log: true
      patroni_rest_user: &patroni_rest_user
        description: User name for write requests to Patroni's REST API.
        type: str
        default: patroni
      patroni_rest_password: &patroni_rest_password
        description: Password of the REST API user (secret).
        type: str
        required: true
        no_log: true
      patroni_rto_preset:
        description: >-
          Recovery time objective (RTO) preset, which sets the defaults of O(patroni_ttl_seconds), O(patroni_loop_wait_seconds),
          O(patroni_retry_timeout_seconds) and O(patroni_primary_start_timeout_seconds). V(fast) fails over within about 25 s and needs a stable
          network. V(safe) takes about 80 s.
        type: str
        default: normal
        choices:
          - fast
          - normal
          - safe
      patroni_ttl_seconds: &patroni_ttl_seconds
        description: TTL of the leader lock (Patroni's C(ttl)). Must be at least 20 and at least C(loop_wait + 2 * retry_timeout).
        type: int
        default: '{{ __patroni_presets[patroni_rto_preset].ttl }}'
      patroni_loop_wait_seconds: &patroni_loop_wait_seconds
        description: Interval at which each member checks the cluster state (Patroni's C(loop_wait)).
        type: int
        default: '{{ __patroni_presets[patroni_rto_preset].loop_wait }}'
      patroni_retry_timeout_seconds:
        description: How long Consul or PostgreSQL can be unreachable before the leader demotes itself (Patroni's C(retry_timeout)).
        type: int
        default: '{{ __patroni_presets[patroni_rto_preset].retry_timeout }}'
      patroni_primary_start_timeout_seconds:
        description: How long Patroni waits for a crashed leader to recover before it fails over (Patroni's C(primary_start_timeout)).
        type: int
        default: '{{ __patroni_presets[patroni_rto_preset].primary_start_timeout }}'
      patroni_synchronous_mode: &patroni_synchronous_mode
        description: >-
          Synchronous replication mode. With V(on) or V(quorum), each commit waits for a replica. V(quorum) requires Patroni 4.0. Quote V(on) and
          V(off), because YAML otherwise reads them as booleans.
        type: str
        default: "on"
        choices:
          - "off"
          - "on"
          - quorum
      patroni_synchronous_mode_strict:
        description: Whether to block commits while no synchronous replica is available. Requires at least two members.
        type: bool
        default: false
      patroni_synchronous_node_count: &patroni_synchronous_node_count
        description: Number of synchronous replicas.
        type: int
        default: 1
      patroni_failsafe_mode:
        description: Whether the leader keeps accepting writes during a Consul outage, provided that it can reach every member (Patroni's DCS failsafe mode).
        type: bool
        default: true
      patroni_maximum_lag_on_failover_bytes:
        description: Maximum replication lag at which a replica can still be promoted in a failover.
        type: int
        default: 1048576
      patroni_watchdog_mode:
        description: >-
          Whether a watchdog resets the host if Patroni hangs. V(automatic) uses the hardware watchdog, or else the kernel's C(softdog) module.
          Containers have neither. With V(required), a member without a watchdog cannot become the leader.
        type: str
        default: automatic
        choices:
          - "off"
          - automatic
          - required
      patroni_tags: &patroni_tags
        description: Patroni tags of this member, such as C(nofailover).
        type: dict
        default: {}
      patroni_memory_bytes:
        description: Amount of memory to tune PostgreSQL for, in bytes. With V(0), O(patroni_memory_percent) is used.
        type: int
        default: 0
      patroni_memory_percent:
        description: >-
          Percentage of the host's memory (or cgroup limit) to tune PostgreSQL for. The default is 100 on a dedicated host. On a shared host, it comes
          from the host's memory budget (see docs/start/planning.md).
        type: int
        default: "{{ 'patroni' | sutazai.platform.memory_percent }}"
      patroni_max_connections:
        description: PostgreSQL's C(max_connections). With C(applications), the default is 50 % higher, for their connections.
        type: int
        default: >-
          {{ platform_postgresql_max_connections | default(200) | int * 3 // 2 if applications | default([], true)
             else platform_postgresql_max_connections | default(200) }}
      patroni_parameters:
        description: PostgreSQL parameters for all members. They override the role's defaults.
        type: dict
        default: {}
      patroni_local_parameters:
        description: PostgreSQL parameters for this member only. They override the values that the role calculates from the memory size.
        type: dict
        default: {}
      patroni_slots:
        description: >-
          Permanent replication slots, which Patroni preserves across failovers. Patroni drops slots that it does not know. If you remove a slot from
          this variable, the slot is dropped. Slots added to the dynamic configuration by other means are kept.
        type: dict
        default: {}
      patroni_ignore_slots:
        description: Replication slots that Patroni must not manage, in the format of Patroni's C(ignore_slots).
        type: list
        default: []
        elements: dict
      patroni_member_slots_ttl_minutes: &patroni_member_slots_ttl_minutes
        description: >-
          How long to keep the replication slot of a member that is down. The slot retains the WAL that the member needs to catch up. Requires Patroni
          4.0. Older versions drop the slot as soon as the member disappears.
        type: int
        default: 30
      patroni_hba:
        description: Client authentication rules, as C(pg_hba.conf) lines. They are appended to O(patroni_hba_default).
        type: list
        default: '{{ [''hostssl all all '' ~ platform_subnet ~ '' scram-sha-256''] }}'
        elements: str
      patroni_hba_default:
        description: The C(pg_hba.conf) lines for replication between members and for local connections.
        type: list
        default: '{{ __patroni_hba_default }}'
        elements: str
      patroni_hba_application_sources:
        description: >-
          Networks from which the roles of C(applications) may connect, each to its own database only. These rules precede all others.
          If the list is empty, there are no such rules.
        type: list
        default: '{{ [platform_subnet] if applications | default([], true) | length > 0 else [] }}'
        elements: str
      patroni_backup_stanza: &patroni_backup_stanza
        description: >-
          The pgBackRest stanza used to archive WAL, create replicas and restore the cluster. If empty, pgBackRest is not used for any of these tasks.
          Enabling or disabling archiving causes a rolling restart.
        type: str
        default: '{{ patroni_scope if groups[''backup''] | default([]) | length > 0 else '''' }}'
      patroni_backup_repositories:
        description: >-
          Number of pgBackRest repository hosts. With several repositories, WAL is pushed to each separately, and a segment counts as archived once
          any repository has it. A repository that was down receives the missed segments later.
        type: int
        default: '{{ groups[''backup''] | default([]) | length }}'
      patroni_archive_timeout_seconds:
        description: >-
          Maximum time before PostgreSQL archives a partly filled WAL segment (C(archive_timeout)). If all members are lost at once, this time limits
          the data loss, provided that archiving was working.
        type: int
        default: 60
      patroni_application_user:
        description: Name of the application user and of its database.
        type: str
        default: application
      patroni_application_password:
        description: Password of the application user (secret). Required unless O(patroni_users) is set.
        type: str
        no_log: true
      patroni_users: &patroni_users
        description: PostgreSQL users to manage.
        type: list
        elements: dict
        options:
          name:
            type: str
            required: true
            description: Name of the user.
          password:
            type: str
            no_log: true
            description: Password of the user (secret).
          attributes:
            type: list
            elements: str
            description: Role attributes, such as C(CREATEDB).
          connection_limit:
            type: int
            description: Maximum number of concurrent connections for the user.
          state:
            type: str
            choices:
              - present
              - absent
            description: Whether to create or drop the user.
      patroni_databases:
        description: Databases to manage.
        type: list
        default:
          - name: '{{ patroni_application_user }}'
            owner: '{{ patroni_application_user }}'
            extensions:
              - pg_stat_statements
        elements: dict
        options:
          name:
            type: str
            required: true
            description: Name of the database.
          owner:
            type: str
            description: Owner of the database.
          encoding:
            type: str
            description: Character encoding of the database.
          connection_limit:
            type: int
            description: Maximum number of concurrent connections to the database.
          extensions:
            type: list
            elements: str
            description: Extensions to create in the database.
          state:
            type: str
            choices:
              - present
              - absent
            description: Whether to create or drop the database.
      patroni_partitioned_tables:
        description: >-
          Range-partitioned tables to create on the leader. A systemd timer adds partitions ahead of the highest key. See
          M(sutazai.platform.postgresql_partition) for details of the options.
        type: list
        default: []
        elements: dict
        options:
          database:
            type: str
            required: true
            description: Database that contains the table. Must be listed in O(patroni_databases).
          table:
            type: str
            required: true
            description: Name of the table.
          schema:
            type: str
            description: Schema of the table. The default is C(public).
          owner:
            type: str
            description: Owner of a new table.
          columns:
            type: list
            elements: dict
            description: Columns of a new table. For an existing table, the columns are only validated.
            options:
              name:
                type: str
                required: true
                description: Name of the column.
              type:
                type: str
                required: true
                description: Data type of the column.
              not_null:
                type: bool
                description: Whether the column is C(NOT NULL).
              default:
                type: str
                description: Default value of the column, as an SQL expression.
          primary_key:
            type: list
            elements: str
            description: Columns of the primary key. Must include the partition key.
          key:
            type: str
            required: true
            description: Partition key column. Must have an integer type.
          partitions:
            type: list
            elements: dict
            description: List of range partitions.
            options:
              name:
                type: str
                description: Name of the partition.
              from:
                type: str
                required: true
                description: Lower bound (inclusive), or V(MINVALUE).
              to:
                type: str
                required: true
                description: Upper bound (exclusive), or V(MAXVALUE).
              state:
                type: str
                choices:
                  - present
                  - detached
                  - absent
                description: Whether the partition is attached, detached as a standalone table, or dropped with its rows.
          rule:
            type: dict
            description: Rule that generates partitions of equal width after the listed partitions.
            options:
              from:
                type: int
                description: Lower bound of the first generated partition. The default is the upper bound of the listed partitions.
              width:
                type: int
                required: true
                description: Number of key values in each partition.
              count:
                type: int
                description: Minimum number of generated partitions.
              keep_ahead:
                type: int
                description: Minimum number of spare partitions above the partition that contains the highest key.
              name:
                type: str
                description: Template for the partition names. It can contain C({table}), C({from}), C({to}) and C({number}).
          gaps:
            type: str
            choices:
              - allow
              - forbid
            description: Whether gaps between partition ranges are allowed.
          default_partition:
            type: dict
            description: Settings of the default partition, which stores rows that match no other partition.
            options:
              state:
                type: str
                choices:
                  - present
                  - absent
                description: Whether the table has a default partition.
              name:
                type: str
                description: Name of the default partition.
              move_rows:
                type: bool
                description: Whether to move matching rows from the default partition into a new partition.
              move_limit_rows:
                type: int
                description: Maximum number of rows to move into one new partition. The task fails if more rows match.
          convert:
            type: bool
            description: Whether to convert an existing unpartitioned table online.
          convert_drop_old:
            type: bool
            description: Whether to drop the original table that a conversion left behind.
      patroni_partitions_schedule:
        description: Schedule for adding the partitions that C(rule.keep_ahead) requires, as a systemd C(OnCalendar) expression.
        type: str
        default: '*:0/10'
      patroni_open_files_limit:
        description: Maximum number of open files for Patroni and PostgreSQL.
        type: int
        default: 65536
      patroni_max_lag_bytes: &patroni_max_lag_bytes
        description: Maximum replication lag of a healthy replica. A backup switches WAL segments, which can cause 32 MiB of lag for a few seconds.
        type: int
        default: 67108864
      patroni_health_timeout_seconds: &patroni_health_timeout_seconds
        description: How long to wait for a leader to be elected and for the cluster to become healthy.
        type: int
        default: 180
      patroni_restart_always: &patroni_restart_always
        description: Whether the C(restart) entry point restarts the member even if no restart is pending.
        type: bool
        default: false
  verify:
    short_description: Check the health of the cluster
    description:
      - Checks the health of the cluster. Queries every member and changes nothing. With C(patroni_health_timeout_seconds=0), the check is not retried.
    options:
      patroni_members: *patroni_members
      patroni_removed_members: *patroni_removed_members
      patroni_rest_port: *patroni_rest_port
      patroni_tls_ca_file: *patroni_tls_ca_file
      patroni_synchronous_mode: *patroni_synchronous_mode
      patroni_max_lag_bytes: *patroni_max_lag_bytes
      patroni_health_timeout_seconds: *patroni_health_timeout_seconds
  restart:
    short_description: Restart this member if the cluster is healthy
    description:
      - >-
        Restarts this member if the cluster is healthy. Run on one host at a time. If the member is the leader, a switchover happens first. Patroni
        itself is restarted in maintenance mode, which leaves PostgreSQL running.
    options: &restart
      patroni_members: *patroni_members
      patroni_removed_members: *patroni_removed_members
      patroni_rest_port: *patroni_rest_port
      patroni_rest_user: *patroni_rest_user
      patroni_rest_password: *patroni_rest_password
      patroni_tls_ca_file: *patroni_tls_ca_file
      patroni_tls_cert_file: *patroni_tls_cert_file
      patroni_tls_key_file: *patroni_tls_key_file
      patroni_synchronous_mode: *patroni_synchronous_mode
      patroni_max_lag_bytes: *patroni_max_lag_bytes
      patroni_health_timeout_seconds: *patroni_health_timeout_seconds
      patroni_restart_always: *patroni_restart_always
  upgrade_plan:
    short_description: Compare the running and available versions of Patroni and PostgreSQL
    description: >-
      Compares the running and available versions of Patroni and PostgreSQL. Stores the result in C(__patroni_upgrade) for the C(upgrade) entry point.
      Changes nothing.
    options: {}
  upgrade:
    short_description: Upgrade the packages of this member and restart it
    description: >-
      Upgrades Patroni and PostgreSQL on this member. Follows the same steps as the C(restart) entry point, and installs the new packages while the
      service is stopped. Run after C(upgrade_plan), on one host at a time.
    options: *restart
  step_down:
    short_description: Switch over to a replica if this member is the leader
    description:
      - Switches over to a replica if this member is the leader. Waits until this member replicates from the new leader. Changes nothing on a replica.
    options:
      patroni_members: *patroni_members
      patroni_removed_members: *patroni_removed_members
      patroni_rest_port: *patroni_rest_port
      patroni_rest_user: *patroni_rest_user
      patroni_rest_password: *patroni_rest_password
      patroni_tls_ca_file: *patroni_tls_ca_file
      patroni_tls_cert_file: *patroni_tls_cert_file
      patroni_tls_key_file: *patroni_tls_key_file
      patroni_health_timeout_seconds: *patroni_health_timeout_seconds
  drain:
    short_description: Take this member out of service
    description: >-
      Stops Patroni and PostgreSQL on this member for maintenance. If the member is the leader, a switchover happens first. Patroni and PostgreSQL
      start again at the next boot. Run on one host at a time.
    options: *restart
  rotate:
    short_description: Set all database passwords to the values in the inventory
    description:
      - >-
        Sets all database passwords to the values in the inventory. Run on all members in one play, before C(rotate_reload). The whole C(config.yml)
        is rewritten, so pass the same options as for C(main).
      - A PostgreSQL role has only one password, so the old password stops working immediately. Open connections, including replication, stay open.
    options:
      patroni_members: *patroni_members
      patroni_scope: *patroni_scope
      patroni_postgresql_port: *patroni_postgresql_port
      patroni_rest_port: *patroni_rest_port
      patroni_tls_ca_file: *patroni_tls_ca_file
      patroni_superuser: *patroni_superuser
      patroni_superuser_password: *patroni_superuser_password
      patroni_replication_user: *patroni_replication_user
      patroni_replication_password: *patroni_replication_password
      patroni_rewind_user: *patroni_rewind_user
      patroni_rewind_password: *patroni_rewind_password
      patroni_rest_user: *patroni_rest_user
      patroni_rest_password: *patroni_rest_password
      patroni_users: *patroni_users
      patroni_health_timeout_seconds: *patroni_health_timeout_seconds
  rotate_check:
    short_description: Check that Patroni on this host has the inventory's passwords, which C(rotate_token) would write
    options:
      patroni_superuser_password: *patroni_superuser_password
      patroni_replication_password: *patroni_replication_password
      patroni_rewind_password: *patroni_rewind_password
      patroni_rest_password: *patroni_rest_password
  rotate_reload:
    short_description: Reload Patroni on this host to apply new passwords
    description: Reloads Patroni on this host to apply new passwords. Run on one member at a time. PostgreSQL is not restarted.
    options:
      patroni_members: *patroni_members
      patroni_rest_port: *patroni_rest_port
      patroni_tls_ca_file: *patroni_tls_ca_file
      patroni_health_timeout_seconds: *patroni_health_timeout_seconds
  rotate_token:
    short_description: Configure Patroni on this host with the current Consul token
    description: >-
      Configures Patroni on this host with the current Consul token. Run on one member at a time. Patroni loads the token without a restart. The whole
      C(config.yml) is rewritten, so pass the same options as for C(main).
    options:
      patroni_members: *patroni_members
      patroni_scope: *patroni_scope
      patroni_rest_port: *patroni_rest_port
      patroni_tls_ca_file: *patroni_tls_ca_file
      patroni_consul_url: *patroni_consul_url
      patroni_consul_acl: *patroni_consul_acl
      patroni_consul_api_host: *patroni_consul_api_host
      patroni_consul_management_token: *patroni_consul_management_token
      patroni_reissue_consul_token_before: *patroni_reissue_consul_token_before
      patroni_retire_former_consul_token: *patroni_retire_former_consul_token
      patroni_health_timeout_seconds: *patroni_health_timeout_seconds
  scale_in:
    short_description: Prepare the cluster for the removal of members
    description:
      - >-
        Prepares the cluster for the removal of members. Fails without changing anything if too few members would remain, or if the remaining members
        are unhealthy. If a member to be removed is the leader or a synchronous replica, a remaining member takes over that role. The members in
        O(patroni_removed_members) keep running until C(retire).
    options:
      patroni_members: *patroni_members
      patroni_removed_members: *patroni_removed_members
      patroni_rest_port: *patroni_rest_port
      patroni_rest_user: *patroni_rest_user
      patroni_rest_password: *patroni_rest_password
      patroni_tls_ca_file: *patroni_tls_ca_file
      patroni_tls_cert_file: *patroni_tls_cert_file
      patroni_tls_key_file: *patroni_tls_key_file
      patroni_synchronous_mode: *patroni_synchronous_mode
      patroni_synchronous_node_count: *patroni_synchronous_node_count
      patroni_tags: *patroni_tags
      patroni_max_lag_bytes: *patroni_max_lag_bytes
      patroni_health_timeout_seconds: *patroni_health_timeout_seconds
  retire:
    short_description: Permanently stop a member that was removed from the cluster
    description:
      - >-
        Permanently stops a member that was removed from the cluster. Run on the removed host. Fails if the host is still the leader. Keeps the
        packages and configuration, and renames the data directory to C(<directory>.left-<timestamp>).
    options:
      patroni_members: *patroni_members
      patroni_removed_members: *patroni_removed_members
      patroni_scope: *patroni_scope
      patroni_rest_port: *patroni_rest_port
      patroni_data_directory: *patroni_data_directory
      patroni_tls_ca_file: *patroni_tls_ca_file
  forget:
    short_description: Drop the replication slots of removed members
    description:
      - >-
        Drops the replication slots of removed members. Run on the remaining members. Waits until Patroni no longer lists the members in
        O(patroni_removed_members). Patroni then drops their replication slots, which would otherwise retain WAL.
    options:
      patroni_members: *patroni_members
      patroni_removed_members: *patroni_removed_members
      patroni_postgresql_port: *patroni_postgresql_port
      patroni_rest_port: *patroni_rest_port
      patroni_rest_user: *patroni_rest_user
      patroni_rest_password: *patroni_rest_password
      patroni_superuser: *patroni_superuser
      patroni_tls_ca_file: *patroni_tls_ca_file
      patroni_tls_cert_file: *patroni_tls_cert_file
      patroni_tls_key_file: *patroni_tls_key_file
      patroni_loop_wait_seconds: *patroni_loop_wait_seconds
      patroni_synchronous_mode: *patroni_synchronous_mode
      patroni_member_slots_ttl_minutes: *patroni_member_slots_ttl_minutes
      patroni_max_lag_bytes: *patroni_max_lag_bytes
      patroni_health_timeout_seconds: *patroni_health_timeout_seconds
  export:
    short_description: Export the running configuration as role variables
    description:
      - Exports the running configuration as role variables. The result is in the fact C(patroni_export). Changes nothing.
    options:
      patroni_members: *patroni_members
      patroni_removed_members: *patroni_removed_members
      patroni_rest_port: *patroni_rest_port
      patroni_tls_ca_file: *patroni_tls_ca_file
      patroni_postgresql_port: *patroni_postgresql_port
      patroni_superuser: *patroni_superuser
      patroni_replication_user: *patroni_replication_user
      patroni_rewind_user: *patroni_rewind_user
  restore_check:
    short_description: Fail if a restore would overwrite data without confirmation
    description:
      - >-
        Fails if a restore would overwrite existing data without confirmation. Checks whether this host has data and whether the cluster is running.
        Changes nothing.
    options:
      patroni_members: *patroni_members
      patroni_scope: *patroni_scope
      patroni_data_directory: *patroni_data_directory
      patroni_consul_url: *patroni_consul_url
      patroni_rest_port: *patroni_rest_port
      patroni_tls_ca_file: *patroni_tls_ca_file
      patroni_restore_replace_data:
        description: Whether the restore may overwrite existing data.
        type: bool
        default: false
  stop:
    short_description: Stop the whole cluster for a restore
    description:
      - >-
        Stops the whole cluster for a restore. Run on all members together. The replicas stop first, to prevent a failover. Patroni cannot be started
        on a member again until C(restore) or C(rejoin) has run there.
    options:
      patroni_members: *patroni_members
      patroni_rest_port: *patroni_rest_port
      patroni_tls_ca_file: *patroni_tls_ca_file
  restore:
    short_description: Bootstrap the cluster from the restored files on this member
    description:
      - >-
        Bootstraps the PostgreSQL cluster from a restored backup. Replays WAL on the files restored by the C(restore) entry point of the pgbackrest
        role. Then deletes the old cluster state from Consul, except the dynamic configuration, and starts Patroni as the leader. Resets the
        replication and rewind passwords to the inventory's values, because the backup may contain older passwords.
    options:
      patroni_members: *patroni_members
      patroni_scope: *patroni_scope
      patroni_data_directory: *patroni_data_directory
      patroni_consul_url: *patroni_consul_url
      patroni_rest_port: *patroni_rest_port
      patroni_postgresql_port: *patroni_postgresql_port
      patroni_superuser: *patroni_superuser
      patroni_replication_user: *patroni_replication_user
      patroni_replication_password: *patroni_replication_password
      patroni_rewind_user: *patroni_rewind_user
      patroni_rewind_password: *patroni_rewind_password
      patroni_tls_ca_file: *patroni_tls_ca_file
      patroni_ttl_seconds: *patroni_ttl_seconds
      patroni_health_timeout_seconds: *patroni_health_timeout_seconds
      patroni_backup_stanza: *patroni_backup_stanza
      patroni_restore_target_time:
        description: Target time for point-in-time recovery, in PostgreSQL's timestamp format. If empty, all archived WAL is replayed.
        type: str
        default: ''
      patroni_restore_target_timeline:
        description: Timeline to recover. V(current) is the timeline of the backup. Use a timeline number to return to the state before an earlier restore.
        type: str
        default: latest
      patroni_restore_minimum_lsn:
        description: LSN that the recovery must pass unless it stops at the target time, as returned by the C(restore) entry point of the pgbackrest role.
        type: str
        default: ''
      patroni_restore_repositories:
        description: >-
          Numbers of the repositories to read WAL from, as returned by the C(restore) entry point of the pgbackrest role. Empty if there is only one
          repository.
        type: list
        elements: int
        default: []
      patroni_restore_timeout_seconds: &patroni_restore_timeout_seconds
        description: Timeout for the recovery, and for recreating each replica.
        type: int
        default: 86400
  rejoin:
    short_description: Recreate this member as a replica of the restored cluster
    description:
      - >-
        Recreates this member as a replica of the restored cluster. Deletes the member's data and starts Patroni, which creates a new replica. Fails
        unless another member is the leader.
    options:
      patroni_members: *patroni_members
      patroni_scope: *patroni_scope
      patroni_data_directory: *patroni_data_directory
      patroni_rest_port: *patroni_rest_port
      patroni_tls_ca_file: *patroni_tls_ca_file
      patroni_restore_timeout_seconds: *patroni_restore_timeout_seconds
  upgrade_major:
    short_description: Run a step of the upgrade from PostgreSQL 15 to 17
    description: The playbook C(upgrade_debian) runs the steps of M(sutazai.platform.postgresql_upgrade) on all members.
    options:
      patroni_upgrade_step:
        description: The step to run.
        type: str
        choices: [check, position, convert]
        default: check
      patroni_upgrade_leader: &patroni_upgrade_leader
        description: The member whose data is converted.
        type: str
        default: ""
  start_upgraded:
    short_description: Start this member after the upgrade to PostgreSQL 17
    description: Run on O(patroni_upgrade_leader) first, and then on the other members, which clone the leader.
    options:
      patroni_upgrade_leader: *patroni_upgrade_leader
      patroni_restore_timeout_seconds: *patroni_restore_timeout_seconds
