---
argument_specs:
  main:
    short_description: Install a Redis Cluster node, or a Redis server with Sentinel
    description:
      - Installs, configures and starts Redis, creates a cluster from all O(redis_members), and registers the service in Consul.
      - Redis accepts only TLS connections. Users are defined in an ACL file with hashed passwords, and the user C(default) is disabled.
      - >-
        The role does not restart a cluster member when a setting changes. It reports a pending restart, and C(sutazai.platform.cache) then does a
        rolling restart: replicas first, and each master after a failover. Changed users and renewed certificates need no restart.
      - A rebuilt, empty host replaces the lost node and joins as a replica.
      - New nodes join without downtime. New masters get an equal number of hash slots.
      - >-
        In V(sentinel) mode, the role chooses the first master once, from servers without data. After that, only the sentinels elect masters. Clients
        query the sentinels (Consul service C(redis-sentinel)) or connect to the Consul service C(redis), which resolves only to the master.
    options:
      redis_mode: &redis_mode
        description: >-
          High availability mode. V(cluster) shards the keys across several masters. V(sentinel) runs one master with replicas, and a sentinel on each
          host for automatic failover. You cannot change the mode of hosts that already have data.
        type: str
        choices: [cluster, sentinel]
        default: cluster
      redis_members: &redis_members
        description: >-
          The Redis hosts. V(cluster) mode needs enough hosts for 3 masters and their replicas. V(sentinel) mode needs 3 hosts, or 1 for a trial.
          Always list all hosts, even when you run with C(--limit).
        type: list
        elements: str
        default: "{{ groups['redis'] }}"
      redis_removed_members: &redis_removed_members
        description: >-
          Hosts to remove from the cluster with C(sutazai.platform.scale), or that were already removed. They must not be in the group C(redis).
        type: list
        elements: str
        default: "{{ groups['redis_removed'] | default([]) }}"
      redis_failure_domain:
        description: >-
          Failure domain of this host, such as a rack or zone. Set it in the inventory. Replicas are placed outside their master's failure domain, and
          masters are placed so that a majority survives the loss of any domain.
        type: str
        default: "{{ inventory_hostname }}"
      redis_replicas_per_master: &redis_replicas_per_master
        description: Number of replicas per master. The number of masters is derived from this value and the number of hosts.
        type: int
        default: 1
      redis_address:
        description: Address at which other nodes and clients reach this host. If it differs from C(platform_address), set it in the inventory.
        type: str
        default: "{{ platform_address }}"
      redis_port: &redis_port
        description: TLS port of Redis. There is no plaintext port. The cluster bus port is this port plus 10000.
        type: int
        default: 6379
      redis_admin_user: &redis_admin_user
        description: Name of the ACL user with all permissions. The role connects as this user.
        type: str
        default: admin
      redis_admin_password: &redis_admin_password
        description: Password of O(redis_admin_user), at least 16 characters.
        type: str
        required: true
        no_log: true
      redis_previous_admin_password: &redis_previous_admin_password
        description: >-
          Previous password of O(redis_admin_user), which stays valid while this variable is set. C(sutazai.platform.rotate_secrets) needs it to rotate
          the password of a running cluster.
        type: str
        no_log: true
        default: ""
      redis_replication_user: &redis_replication_user
        description: Name of the ACL user with which replicas authenticate to their master.
        type: str
        default: replication
      redis_replication_password: &redis_replication_password
        description: Password of O(redis_replication_user), at least 16 characters.
        type: str
        required: true
        no_log: true
      redis_previous_replication_password: &redis_previous_replication_password
        description: Previous password of O(redis_replication_user), which stays valid while this variable is set.
        type: str
        no_log: true
        default: ""
      redis_metrics_password: &redis_metrics_password
        description:
          - Password of the read-only monitoring user C(metrics). If set, the role C(exporter) exposes Redis metrics to Prometheus.
        type: str
        no_log: true
        default: ""
      redis_application_password: &redis_application_password
        description: Password of the user V(application) in the default O(redis_users). Not needed if you define your own users.
        type: str
        no_log: true
      redis_previous_application_password: &redis_previous_application_password
        description: >-
          Previous password of the user V(application), which stays valid while this variable is set. Remove it when every application uses the new
          password.
        type: str
        no_log: true
        default: ""
      redis_previous_agent_password: &redis_previous_agent_password
        description: >-
          Previous value of C(agent_redis_password), which stays valid while this variable is set. The role creates a restricted user for the agents if
          C(agent_redis_user) is neither V(application) nor in O(redis_users).
        type: str
        no_log: true
        default: ""
      redis_users: &redis_users
        description: ACL users for applications. The user C(default) is disabled. Changes are applied without a restart.
        type: list
        elements: dict
        no_log: false
        options:
          name:
            description: Name of the user.
            type: str
            required: true
          password:
            description: Password of the user. Redis stores only its SHA-256 hash.
            type: str
            required: true
            no_log: true
          previous_password:
            description: A second valid password, for use while applications switch to the new password.
            type: str
            no_log: true
            default: ""
          enabled:
            description: Whether the user may authenticate.
            type: bool
            default: true
          keys:
            description: Key patterns that the user may access, such as C(agent:*). C(%R~pattern) grants read-only access.
            type: list
            elements: str
            no_log: false
            default: []
          channels:
            description: Pub/Sub channel patterns that the user may access.
            type: list
            elements: str
            default: []
          commands:
            description: ACL command rules, applied in order to a user that starts with no permissions. Defaults to O(redis_user_commands).
            type: list
            elements: str
      redis_user_commands: &redis_user_commands
        description: Default ACL command rules for users that do not set C(commands).
        type: list
        elements: str
        default: ["+@all", "-@admin", "-@dangerous", "+info"]
      redis_tls_ca_file: &redis_tls_ca_file
        description: CA bundle used to verify node and client certificates.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      redis_tls_cert_file: &redis_tls_cert_file
        description: The host's certificate chain. It must be valid for the host's name and address, for both server and client authentication.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      redis_tls_key_file: &redis_tls_key_file
        description: Private key of the host's certificate. O(redis_tls_group) must be able to read it.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      redis_tls_group:
        description: System group that may read the private key. Redis runs with this supplementary group.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      redis_tls_reload_directory:
        description: Directory of the hook scripts that reload services after a certificate renewal.
        type: path
        default: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
      redis_tls_client_certificates:
        description: Whether clients must present a certificate in addition to their password. The cluster bus always requires mutual TLS.
        type: str
        choices: [required, optional, "off"]
        default: optional
      redis_memory_percent:
        description: >-
          Percentage of the host's or container's memory to use as C(maxmemory). Leave headroom for copy-on-write during snapshots, client and
          replication buffers, and other services. Defaults to 60 on a dedicated host. On a shared host, the default comes from the host's memory
          budget (see docs/start/planning.md).
        type: int
        default: "{{ 'redis' | sutazai.platform.memory_percent }}"
      redis_maxmemory_bytes:
        description: The C(maxmemory) limit, in bytes. V(0) calculates the limit from O(redis_memory_percent).
        type: int
        default: 0
      redis_maxmemory_policy:
        description: >-
          Eviction policy when C(maxmemory) is reached. V(noeviction) rejects writes, which suits persistent state. For a cache, choose a policy that
          evicts keys.
        type: str
        choices: [noeviction, allkeys-lru, allkeys-lfu, allkeys-random, volatile-lru, volatile-lfu, volatile-random, volatile-ttl]
        default: noeviction
      redis_accept_low_maxmemory: &redis_accept_low_maxmemory
        description: >-
          Whether to continue although the data exceeds a lowered C(maxmemory), or a backup to restore exceeds C(maxmemory). Redis then deletes
          keys or rejects writes. Set it with C(-e) for one run.
        type: bool
        default: false
      redis_appendonly:
        description: Whether to log every write to the append-only file (AOF).
        type: bool
        default: true
      redis_appendfsync:
        description: How often Redis calls fsync on the append-only file.
        type: str
        choices: [always, everysec, "no"]
        default: everysec
      redis_snapshots:
        description: RDB snapshot rules (C(save) in redis.conf). An empty list disables automatic snapshots.
        type: list
        elements: dict
        default:
          - {seconds: 3600, changes: 1}
          - {seconds: 300, changes: 1000}
          - {seconds: 60, changes: 100000}
        options:
          seconds:
            description: Minimum time since the last snapshot, in seconds.
            type: int
            required: true
          changes:
            description: Minimum number of changes since the last snapshot.
            type: int
            required: true
      redis_node_timeout_milliseconds: &redis_node_timeout_milliseconds
        description: >-
          How long a node may be unreachable before it is marked as failed, in milliseconds. Sets C(cluster-node-timeout), or
          C(down-after-milliseconds) for Sentinel. A replica takes over one or two seconds later.
        type: int
        default: 5000
      redis_restart_delay_seconds:
        description:
          - >-
            How long systemd waits before restarting a crashed server, in seconds. Defaults to twice the node timeout, so that a replica is promoted
            first. After a reboot, a previous master also waits until the host has been up this long.
          - >-
            With C(redis_appendfsync=everysec) and a slow disk, the append-only file can lack the last two seconds of acknowledged writes. If a master
            restarts before a replica is promoted, the replicas lose these writes too, even writes that C(WAIT) confirmed. A delay below the node
            timeout is safe only with C(redis_appendfsync=always).
        type: int
        default: "{{ (redis_node_timeout_milliseconds | int / 500) | round(0, 'ceil') | int }}"
      redis_require_full_coverage:
        description: Whether the whole cluster stops serving requests when any slot has no master.
        type: bool
        default: false
      redis_replica_validity_factor:
        description: >-
          Limit on how stale a replica may be in a failover, as a multiple of the node timeout. A replica that has been disconnected from its master
          for longer than about this limit is not promoted. V(0) always allows promotion, however stale the replica is.
        type: int
        default: 10
      redis_migration_barrier:
        description: Minimum number of replicas that a master keeps during automatic replica migration. See O(redis_allow_replica_migration).
        type: int
        default: 1
      redis_allow_replica_migration:
        description: >-
          Whether Redis may automatically move replicas to masters that have none. Replica migration ignores failure domains and can break the planned
          layout.
        type: bool
        default: false
      redis_sentinel_port: &redis_sentinel_port
        description: TLS port of the sentinel on each host. Like all C(redis_sentinel_*) variables, used only in V(sentinel) mode.
        type: int
        default: 26379
      redis_sentinel_master_name: &redis_sentinel_master_name
        description: Master name that clients use when they query the sentinels.
        type: str
        default: redis
      redis_sentinel_user: &redis_sentinel_user
        description: Name of the ACL user with which sentinels authenticate to the servers and to each other.
        type: str
        default: sentinel
      redis_sentinel_password: &redis_sentinel_password
        description: Password of O(redis_sentinel_user), at least 16 characters. Required in V(sentinel) mode.
        type: str
        no_log: true
      redis_previous_sentinel_password: &redis_previous_sentinel_password
        description: Previous password of O(redis_sentinel_user), which stays valid while this variable is set.
        type: str
        no_log: true
        default: ""
      redis_sentinel_failover_timeout_milliseconds: &redis_sentinel_failover_timeout_milliseconds
        description: >-
          The Sentinel C(failover-timeout), in milliseconds. It limits each step of a failover. A failed failover is retried after twice this time.
        type: int
        default: 10000
      redis_role_port:
        description: Loopback port of the master health check. C(/master) returns 200 if this host is the Redis master, otherwise 503.
        type: int
        default: 6380
      redis_min_replicas_to_write:
        description: >-
          Minimum number of connected replicas that a master needs to accept writes. V(1) limits the writes that a master can lose in a network
          partition. However, a master with only one replica then rejects writes while that replica restarts.
        type: int
        default: "{{ 1 if redis_mode == 'sentinel' and redis_members | length > 1 else 0 }}"
      redis_min_replicas_max_lag_seconds:
        description: Maximum lag of a replica that counts towards O(redis_min_replicas_to_write), in seconds.
        type: int
        default: 10
      redis_replication_backlog_bytes:
        description: Size of the replication backlog, in bytes. A replica that falls further behind needs a full resynchronization.
        type: int
        default: 67108864
      redis_max_clients:
        description: Maximum number of concurrent client connections.
        type: int
        default: 10000
      redis_client_timeout_seconds:
        description: Timeout after which idle client connections are closed, in seconds. V(0) disables the timeout.
        type: int
        default: 0
      redis_open_files_limit:
        description: Open file limit of the Redis process. Must be higher than O(redis_max_clients).
        type: int
        default: 65535
      redis_log_level:
        description: Log level of Redis. Logs go to the systemd journal.
        type: str
        choices: [debug, verbose, notice, warning]
        default: notice
      redis_slow_log_microseconds:
        description: Execution time above which a command is recorded in the slow log, in microseconds.
        type: int
        default: 10000
      redis_settings:
        description: Additional redis.conf directives, as names and values. They are appended to the end of the file.
        type: dict
        default: {}
      redis_rebalance: &redis_rebalance
        description: >-
          Whether to restore a valid master and replica layout after failovers, and distribute the slots evenly. This can trigger manual failovers.
          Set it for a single run with C(-e redis_rebalance=true).
        type: bool
        default: false
      redis_slot_tolerance_percent: &redis_slot_tolerance_percent
        description: >-
          Allowed deviation of a master's slot count from an even distribution, in percent. A larger deviation is treated as an interrupted migration,
          which the role completes. With V(100), a master may have up to twice the average slot count, provided that every master has slots.
        type: int
        default: 1
      redis_max_key_bytes: &redis_max_key_bytes
        description: Size of the largest key that may be migrated to another master, in bytes. Migrating a key blocks both nodes.
        type: int
        no_log: false
        default: 67108864
      redis_form_timeout_seconds: &redis_form_timeout_seconds
        description: Timeout for creating or resizing the cluster, in seconds. Only time without progress counts.
        type: int
        default: 90
      redis_restart_timeout_seconds: &redis_restart_timeout_seconds
        description: Timeout for each step of a restart (health check, failover and resynchronization), in seconds.
        type: int
        default: 120
      redis_verify_wait_seconds: &redis_verify_wait_seconds
        description: How long the health check retries before it fails, in seconds.
        type: int
        default: 15
      redis_backup_schedule:
        description: Backup schedule of each node, as a systemd C(OnCalendar) expression.
        type: str
        default: hourly
      redis_backup_random_delay_seconds:
        description: Maximum random delay of each scheduled backup, in seconds. The delay keeps the nodes from backing up at the same time.
        type: int
        default: 60
      redis_backup_keep:
        description: Backup retention, as the number of backups that each node keeps in C(/var/backups/redis).
        type: int
        default: 48
      redis_backup_max_disk_percent:
        description: >-
          Share of the disk above which the oldest backups are deleted. The newest backup always remains. With 0, only the number counts.
        type: int
        default: 0
      redis_register_service: &redis_register_service
        description: Whether to register this host in Consul as the service C(redis), and its sentinel as C(redis-sentinel).
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
  verify:
    short_description: Check the health of Redis (read-only)
    options:
      redis_mode: *redis_mode
      redis_members: *redis_members
      redis_removed_members: *redis_removed_members
      redis_replicas_per_master: *redis_replicas_per_master
      redis_port: *redis_port
      redis_admin_user: *redis_admin_user
      redis_admin_password: *redis_admin_password
      redis_tls_ca_file: *redis_tls_ca_file
      redis_tls_cert_file: *redis_tls_cert_file
      redis_tls_key_file: *redis_tls_key_file
      redis_verify_wait_seconds: *redis_verify_wait_seconds
      redis_sentinel_port: *redis_sentinel_port
      redis_sentinel_master_name: *redis_sentinel_master_name
  restart:
    short_description: Restart Redis on this host if the cluster is healthy
    options: &restart
      redis_mode: *redis_mode
      redis_members: *redis_members
      redis_removed_members: *redis_removed_members
      redis_replicas_per_master: *redis_replicas_per_master
      redis_port: *redis_port
      redis_admin_user: *redis_admin_user
      redis_admin_password: *redis_admin_password
      redis_tls_ca_file: *redis_tls_ca_file
      redis_tls_cert_file: *redis_tls_cert_file
      redis_tls_key_file: *redis_tls_key_file
      redis_restart_timeout_seconds: *redis_restart_timeout_seconds
      redis_sentinel_port: *redis_sentinel_port
      redis_sentinel_master_name: *redis_sentinel_master_name
  step_down:
    short_description: Fail over to a replica if this node is a master
    description: Fails over to a replica if this node is a master. Changes nothing on a replica.
    options:
      redis_mode: *redis_mode
      redis_members: *redis_members
      redis_removed_members: *redis_removed_members
      redis_port: *redis_port
      redis_admin_user: *redis_admin_user
      redis_admin_password: *redis_admin_password
      redis_tls_ca_file: *redis_tls_ca_file
      redis_tls_cert_file: *redis_tls_cert_file
      redis_tls_key_file: *redis_tls_key_file
      redis_restart_timeout_seconds: *redis_restart_timeout_seconds
      redis_sentinel_port: *redis_sentinel_port
      redis_sentinel_master_name: *redis_sentinel_master_name
  drain:
    short_description: Drain and stop this node for maintenance
    description: >-
      Stops this Redis node for maintenance. Run on one host at a time. A master first fails over to a replica, then Redis stops. Redis starts again
      when the host reboots.
    options: *restart
  upgrade_plan:
    short_description: Compare the running Redis version with the target version
    description: >-
      Compares the running Redis version with the target version. Stores the result in C(__redis_upgrade) for the C(upgrade) entry point. Changes
      nothing.
    options:
      redis_mode: *redis_mode
  upgrade:
    short_description: Upgrade this node to the target version
    description: >-
      Upgrades Redis on this node. Follows the same steps as the C(restart) entry point, and installs the new packages while the service is stopped.
      Run after C(upgrade_plan), on one host at a time.
    options: *restart
  scale_in:
    short_description: Remove nodes from the cluster
    description:
      - >-
        Removes nodes from the Redis cluster. For each master in O(redis_removed_members), promotes a replica or migrates the slots to other masters.
        Then assigns replicas to the remaining masters and makes the cluster forget the removed nodes. There is no downtime and no key is lost. A
        permanently lost node is forgotten only if it owns no slots. It is safe to run this entry point again.
      - Fails without changing anything if O(redis_members) has no valid layout, includes an unreachable node, or has too little memory for the data.
    options:
      redis_mode: *redis_mode
      redis_members: *redis_members
      redis_removed_members: *redis_removed_members
      redis_replicas_per_master: *redis_replicas_per_master
      redis_port: *redis_port
      redis_admin_user: *redis_admin_user
      redis_admin_password: *redis_admin_password
      redis_tls_ca_file: *redis_tls_ca_file
      redis_tls_cert_file: *redis_tls_cert_file
      redis_tls_key_file: *redis_tls_key_file
      redis_rebalance: *redis_rebalance
      redis_slot_tolerance_percent: *redis_slot_tolerance_percent
      redis_max_key_bytes: *redis_max_key_bytes
      redis_form_timeout_seconds: *redis_form_timeout_seconds
      redis_verify_wait_seconds: *redis_verify_wait_seconds
      redis_node_timeout_milliseconds: *redis_node_timeout_milliseconds
      redis_sentinel_port: *redis_sentinel_port
      redis_sentinel_master_name: *redis_sentinel_master_name
      redis_sentinel_user: *redis_sentinel_user
      redis_sentinel_password: *redis_sentinel_password
      redis_sentinel_failover_timeout_milliseconds: *redis_sentinel_failover_timeout_milliseconds
  retire:
    short_description: Stop and disable a node that was removed from the cluster
    description: >-
      Stops and disables a node that was removed from the cluster. Run on the removed host. Fails if the node is still in the cluster. Keeps the
      packages, configuration and data directory.
    options:
      redis_mode: *redis_mode
      redis_register_service: *redis_register_service
  rotate_accept:
    short_description: Accept both the new and the previous passwords on this node
    description:
      - >-
        Configures this Redis node to accept both the new and the previous passwords. Run on one host at a time. Finish all hosts before you run
        C(rotate). Redis reloads its ACL users. With Redis 7.2 or later, clients stay connected. With older versions, clients must reconnect.
      - Previous passwords stay valid while their variables are set. Run again without these variables to revoke them.
      - In V(sentinel) mode, the sentinel accepts the same passwords.
    options:
      redis_metrics_password: *redis_metrics_password
      redis_client_logins:
        description: Logins that must stay valid, each as a user name and the SHA-256 digest of a password. Set by C(sutazai.platform.rotate_secrets).
        type: list
        elements: list
        default: []
      redis_mode: *redis_mode
      redis_members: *redis_members
      redis_removed_members: *redis_removed_members
      redis_replicas_per_master: *redis_replicas_per_master
      redis_port: *redis_port
      redis_admin_user: *redis_admin_user
      redis_admin_password: *redis_admin_password
      redis_previous_admin_password: *redis_previous_admin_password
      redis_replication_user: *redis_replication_user
      redis_replication_password: *redis_replication_password
      redis_previous_replication_password: *redis_previous_replication_password
      redis_application_password: *redis_application_password
      redis_previous_application_password: *redis_previous_application_password
      redis_previous_agent_password: *redis_previous_agent_password
      redis_users: *redis_users
      redis_user_commands: *redis_user_commands
      redis_tls_ca_file: *redis_tls_ca_file
      redis_tls_cert_file: *redis_tls_cert_file
      redis_tls_key_file: *redis_tls_key_file
      redis_verify_wait_seconds: *redis_verify_wait_seconds
      redis_sentinel_port: *redis_sentinel_port
      redis_sentinel_master_name: *redis_sentinel_master_name
      redis_sentinel_user: *redis_sentinel_user
      redis_sentinel_password: *redis_sentinel_password
      redis_previous_sentinel_password: *redis_previous_sentinel_password
  rotate:
    short_description: Make this node authenticate with the new passwords
    description:
      - >-
        Makes this node authenticate with the new passwords. Run on one host at a time, after C(rotate_accept) has run on all hosts. It is safe to run
        C(rotate_accept) and C(rotate) again, even after an interruption.
      - In V(sentinel) mode, the sentinel restarts if O(redis_sentinel_password) has changed.
    options:
      redis_mode: *redis_mode
      redis_members: *redis_members
      redis_removed_members: *redis_removed_members
      redis_replicas_per_master: *redis_replicas_per_master
      redis_port: *redis_port
      redis_admin_user: *redis_admin_user
      redis_admin_password: *redis_admin_password
      redis_replication_user: *redis_replication_user
      redis_replication_password: *redis_replication_password
      redis_tls_ca_file: *redis_tls_ca_file
      redis_tls_cert_file: *redis_tls_cert_file
      redis_tls_key_file: *redis_tls_key_file
      redis_verify_wait_seconds: *redis_verify_wait_seconds
      redis_sentinel_port: *redis_sentinel_port
      redis_sentinel_master_name: *redis_sentinel_master_name
      redis_sentinel_user: *redis_sentinel_user
      redis_sentinel_password: *redis_sentinel_password
  spare:
    short_description: Check that Redis stays available when one node is down
    description: >-
      Checks that Redis stays available when the node O(redis_spared_member) is down. Use this check for a node that has failed or is about to be
      stopped. Changes nothing.
    options:
      redis_spared_member:
        description: The host to exclude from the health check.
        type: str
        required: true
      redis_mode: *redis_mode
      redis_members: *redis_members
      redis_removed_members: *redis_removed_members
      redis_replicas_per_master: *redis_replicas_per_master
      redis_port: *redis_port
      redis_admin_user: *redis_admin_user
      redis_admin_password: *redis_admin_password
      redis_tls_ca_file: *redis_tls_ca_file
      redis_tls_cert_file: *redis_tls_cert_file
      redis_tls_key_file: *redis_tls_key_file
      redis_restart_timeout_seconds: *redis_restart_timeout_seconds
      redis_sentinel_port: *redis_sentinel_port
      redis_sentinel_master_name: *redis_sentinel_master_name
  export:
    short_description: Export the live configuration, except passwords, as role variables in redis_export
    options:
      redis_metrics_password: *redis_metrics_password
      redis_mode: *redis_mode
      redis_members: *redis_members
      redis_removed_members: *redis_removed_members
      redis_replicas_per_master: *redis_replicas_per_master
      redis_port: *redis_port
      redis_admin_user: *redis_admin_user
      redis_admin_password: *redis_admin_password
      redis_replication_user: *redis_replication_user
      redis_tls_ca_file: *redis_tls_ca_file
      redis_tls_cert_file: *redis_tls_cert_file
      redis_tls_key_file: *redis_tls_key_file
      redis_sentinel_port: *redis_sentinel_port
      redis_sentinel_master_name: *redis_sentinel_master_name
      redis_sentinel_user: *redis_sentinel_user
  backup:
    short_description: Back up this node now
    description: >-
      Backs up this Redis node now, with the same systemd unit that scheduled backups use. Fails if the backup fails. The backup is stored on the
      host.
    options:
      redis_backup_fetch_directory:
        description: Directory on the controller that also receives the new backup, under C(redis/<host>). If empty, the backup is not downloaded.
        type: str
        default: ""
  backup_age:
    short_description: Check the age of this host's newest backup (read-only)
    options:
      redis_backup_max_age_hours:
        description: Maximum age of the newest backup, in hours. C(sutazai.platform.status) reports an older backup as a problem.
        type: int
        default: 3
  restore:
    short_description: Restore keys from backups into the running cluster
    description:
      - >-
        Restores keys from backups into the running Redis cluster. Restores each slot from its newest backup on any node. The current masters may
        differ from those at backup time. All nodes must be running.
      - >-
        Fails if Redis already contains keys, if no backup covers a slot, or if the backups are empty. Keys are missing until the restore finishes. An
        interrupted restore must be repeated from the start.
      - In V(sentinel) mode, a single backup contains the keys of all databases. The keys are restored to the current master.
    options:
      redis_mode: *redis_mode
      redis_members: *redis_members
      redis_removed_members: *redis_removed_members
      redis_replicas_per_master: *redis_replicas_per_master
      redis_port: *redis_port
      redis_admin_user: *redis_admin_user
      redis_admin_password: *redis_admin_password
      redis_tls_ca_file: *redis_tls_ca_file
      redis_tls_cert_file: *redis_tls_cert_file
      redis_tls_key_file: *redis_tls_key_file
      redis_verify_wait_seconds: *redis_verify_wait_seconds
      redis_sentinel_port: *redis_sentinel_port
      redis_sentinel_master_name: *redis_sentinel_master_name
      redis_accept_low_maxmemory: *redis_accept_low_maxmemory
      redis_restore_from:
        description:
          - Backups to restore. If empty, the newest backups are used.
          - A timestamp such as C(20261124T220000Z) selects each shard's newest backup up to that time.
          - >-
            A directory on the controller, such as C(<backup_fetch_directory>/redis), selects fetched backups. The directory must have one
            subdirectory for each host.
        type: str
        default: ""
      redis_restore_replace_data:
        description: Whether to delete all existing keys before the restore.
        type: bool
        default: false
