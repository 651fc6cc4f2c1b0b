---
argument_specs:
  main:
    short_description: Set up PostgreSQL backups and WAL archiving with pgBackRest
    description:
      - >-
        Sets up PostgreSQL backups and WAL archiving with pgBackRest. Apply this role to the cluster members and to the repository hosts. Every host
        runs the pgBackRest TLS server. Members and repository hosts authenticate each other with certificates, and are authorized for this stanza
        only. Repositories are encrypted. Only repository hosts store the passphrase, and members fetch it when needed.
      - >-
        A member can also be a repository host. On such a host, repository commands such as C(backup), C(check) and C(expire) need
        C(--config=/etc/pgbackrest/local-repository.conf).
      - >-
        The patroni role enables WAL archiving in PostgreSQL (C(patroni_backup_stanza)). An unavailable repository does not stop the database, but can
        delay a failover by a few seconds.
      - If the WAL archive has a gap after the newest backup, a new backup starts automatically.
      - All hosts need the same pgBackRest version, and therefore the same Debian release.
    options:
      pgbackrest_members: &pgbackrest_members
        description: Inventory names of the PostgreSQL cluster members.
        type: list
        default: '{{ groups[''postgresql''] }}'
        elements: str
      pgbackrest_repository_host: &pgbackrest_repository_host
        description: Inventory name of the first repository host.
        type: str
        default: '{{ groups[''backup''] | first }}'
      pgbackrest_repository_hosts: &pgbackrest_repository_hosts
        description: >-
          Inventory names of all repository hosts. Each has its own backups and a complete WAL archive. Cluster members can be repository hosts if
          there are at least two repositories. While a repository is down, backups, archiving and restores use the others. The repository receives the
          missed WAL when it is back.
        type: list
        default: '{{ ([pgbackrest_repository_host] + groups[''backup''] | default([])) | unique }}'
        elements: str
      pgbackrest_high_availability:
        description: >-
          Whether the backups must survive the loss of a host. Set to V(false) to allow a single repository on a cluster member, for example in a
          single-host trial.
        type: bool
        default: '{{ platform_high_availability | default(true) }}'
      pgbackrest_stanza: &pgbackrest_stanza
        description: Name of the pgBackRest stanza. Must match C(patroni_backup_stanza).
        type: str
        default: '{{ platform_postgresql_scope | default(''postgresql'') }}'
      pgbackrest_domain:
        description: >-
          DNS domain that is appended to host names for connections between members and repository hosts. Each host's certificate must include the
          resulting name.
        type: str
        default: '{{ ''node.consul'' if groups[''consul_servers''] | default([]) | length > 0 else platform_domain }}'
      pgbackrest_port:
        description: Port of pgBackRest's TLS server.
        type: int
        default: 8432
      pgbackrest_repository_directory: &pgbackrest_repository_directory
        description: Directory of the repository on each repository host.
        type: path
        default: /var/lib/pgbackrest
      pgbackrest_cipher_passphrase:
        description: Passphrase that encrypts the repository (secret). It cannot be changed later, and backups cannot be restored without it.
        type: str
        required: true
        no_log: true
      pgbackrest_postgresql_data_directory: &pgbackrest_postgresql_data_directory
        description: >-
          PostgreSQL data directory on the members. Must match C(patroni_data_directory). If empty, C(/var/lib/postgresql/<version>/<stanza>) is used.
        type: path
        default: '{{ platform_postgresql_data_directory | default('''') }}'
      pgbackrest_postgresql_port:
        description: Port of PostgreSQL on the members.
        type: int
        default: '{{ platform_postgresql_port | default(5432) }}'
      pgbackrest_postgresql_superuser: &pgbackrest_postgresql_superuser
        description: Name of the PostgreSQL superuser. pgBackRest connects as this user through the Unix socket on each member.
        type: str
        default: '{{ platform_postgresql_superuser | default(''postgres'') }}'
      pgbackrest_tls_ca_file:
        description: CA certificate file used to verify members and repository hosts.
        type: path
        default: '{{ platform_tls_ca_file | default(''/etc/sutazai/pki/ca.crt'') }}'
      pgbackrest_tls_cert_file:
        description: TLS certificate file of the host, including the chain. The common name must be the host name, which pgBackRest uses for authorization.
        type: path
        default: '{{ platform_tls_cert_file | default(''/etc/sutazai/pki/host.crt'') }}'
      pgbackrest_tls_key_file:
        description: Private key file of the TLS certificate.
        type: path
        default: '{{ platform_tls_key_file | default(''/etc/sutazai/pki/host.key'') }}'
      pgbackrest_tls_group:
        description: System group that can read the private key.
        type: str
        default: '{{ platform_tls_group | default(''sutazai-tls'') }}'
      pgbackrest_tls_reload_directory:
        description: Directory of the hook scripts that run after a certificate renewal.
        type: path
        default: '{{ platform_tls_directory | default(''/etc/sutazai/pki'') }}/reload.d'
      pgbackrest_full_schedule:
        description: Schedule of full backups, as a systemd C(OnCalendar) expression. Retention is based on full backups, so the schedule must not be empty.
        type: str
        default: Sun *-*-* 01:00
      pgbackrest_diff_schedule:
        description: Schedule of differential backups, which contain the changes since the last full backup. An empty value disables them.
        type: str
        default: Mon..Sat *-*-* 01:00
      pgbackrest_incr_schedule:
        description: Schedule of incremental backups, which contain the changes since the last backup of any type. An empty value disables them.
        type: str
        default: ''
      pgbackrest_retention_full:
        description: Number of full backups to retain. The WAL written since the oldest retained backup is also kept.
        type: int
        default: 4
      pgbackrest_retention_diff:
        description: Number of differential backups to retain.
        type: int
        default: 14
      pgbackrest_max_disk_percent: &pgbackrest_max_disk_percent
        description: >-
          Share of the disk above which the oldest backups and their WAL expire before the retention ends. The newest full backup always remains.
          A full backup starts early when new WAL exceeds a quarter of this budget. With 0, only the retention counts.
        type: int
        default: 0
      pgbackrest_reserve_bytes: &pgbackrest_reserve_bytes
        description: >-
          Free disk space that a backup must leave, or else it fails. Below three quarters of it, the repository also rejects WAL.
          V(0) means 20 % of the disk, up to 10 GiB.
        type: int
        default: 0
      pgbackrest_max_age_hours: &pgbackrest_max_age_hours
        description: Maximum age of the newest backup before the health check fails. V(0) disables the limit.
        type: int
        default: 36
      pgbackrest_first_backup:
        description: Whether to start a full backup if the repository has no backup. The backup runs in the background.
        type: bool
        default: true
      pgbackrest_processes:
        description: Number of parallel processes for compression and transfer.
        type: int
        default: 2
      pgbackrest_backup_from_standby:
        description: >-
          Whether to take backups from a replica if one is available. Ignored on Debian 12, where pgBackRest cannot fall back to the leader when all
          replicas are down.
        type: bool
        default: true
      pgbackrest_archive_queue_bytes:
        description: >-
          Maximum amount of WAL that a member queues while all repositories are unavailable. Further WAL is dropped so that a full disk does not stop
          the database. The archive then has a gap until the next backup.
        type: int
        default: 4294967296
  verify:
    short_description: Check that backups exist and that WAL archiving works
    description:
      - >-
        Checks that backups exist and that WAL archiving works. On a repository host, forces a WAL switch on the leader and waits for the segment to
        be archived. On a member, only tests the connection to the repositories. No data is changed.
    options:
      pgbackrest_repository_host: *pgbackrest_repository_host
      pgbackrest_repository_hosts: *pgbackrest_repository_hosts
      pgbackrest_stanza: *pgbackrest_stanza
      pgbackrest_max_age_hours: *pgbackrest_max_age_hours
  backup_age:
    short_description: Read the age of the newest backup in this repository
    description:
      - >-
        Reads the age of the newest backup in this repository. Run on a repository host. Registers C(__pgbackrest_backup_age) with the keys
        C(age_seconds) and C(problems), for C(sutazai.platform.status).
    options:
      pgbackrest_stanza: *pgbackrest_stanza
      pgbackrest_max_age_hours: *pgbackrest_max_age_hours
      pgbackrest_repository_directory: *pgbackrest_repository_directory
  backup:
    short_description: Take a backup now
    description:
      - Takes a PostgreSQL backup now. Run on each repository host. Waits for the backup to finish, then runs C(verify).
    options:
      pgbackrest_repository_host: *pgbackrest_repository_host
      pgbackrest_repository_hosts: *pgbackrest_repository_hosts
      pgbackrest_stanza: *pgbackrest_stanza
      pgbackrest_max_age_hours: *pgbackrest_max_age_hours
      pgbackrest_repository_directory: *pgbackrest_repository_directory
      pgbackrest_max_disk_percent: *pgbackrest_max_disk_percent
      pgbackrest_reserve_bytes: *pgbackrest_reserve_bytes
      pgbackrest_backup_type:
        description: Type of the backup. If no full backup exists yet, V(incr) and V(diff) take a full backup.
        type: str
        default: incr
        choices:
          - full
          - diff
          - incr
  restore:
    short_description: Restore the data directory on this member from a backup
    description:
      - >-
        Restores the newest backup that finished before the target time, and overwrites the existing files. Patroni must be stopped. Afterwards, run
        the C(restore) entry point of the patroni role to replay WAL. C(sutazai.platform.restore) runs both entry points.
    options:
      pgbackrest_stanza: *pgbackrest_stanza
      pgbackrest_postgresql_data_directory: *pgbackrest_postgresql_data_directory
      pgbackrest_members: *pgbackrest_members
      pgbackrest_repository_hosts: *pgbackrest_repository_hosts
      pgbackrest_restore_target_time:
        description: Target time for point-in-time recovery, in ISO 8601 format with a time zone. If empty, the latest state is restored.
        type: str
        default: ''
      pgbackrest_restore_set:
        description: Label of the backup to restore. If empty, the newest backup that finished before the target time is used.
        type: str
        default: ''
      pgbackrest_restore_plan_only:
        description: Whether to only select and validate the backup, without restoring it.
        type: bool
        default: false
      pgbackrest_restore_target_timeline:
        description: Timeline to recover. Use V(latest), V(current) (the timeline of the backup) or a timeline number.
        type: str
        default: latest
      pgbackrest_restore_accept_data_loss:
        description: Whether to restore as far as the WAL archive allows, if the archive has a gap or ends too early. Also allows an unverified backup.
        type: bool
        default: false
      pgbackrest_restore_positions:
        description: Each member's position from the entry point C(position), by host. The restore fails if the archive lacks a member's commits.
        type: dict
        default: {}
      pgbackrest_restore_repository_copy:
        description: On a repository host, the directory of a copy of the repository. That copy is validated, and nothing is restored.
        type: str
        default: ''
  position:
    short_description: Read this member's last commit before a restore
    description:
      - Registers C(__pgbackrest_wal.position). A running primary also archives its current WAL segment.
    options:
      pgbackrest_stanza: *pgbackrest_stanza
      pgbackrest_postgresql_data_directory: *pgbackrest_postgresql_data_directory
      pgbackrest_postgresql_superuser: *pgbackrest_postgresql_superuser
  upgrade_stanza:
    short_description: Switch the repositories to a new major version of PostgreSQL
    description: Run on all members and repository hosts together, while the upgraded leader is up. The older backups remain until they expire.
    options: {}
