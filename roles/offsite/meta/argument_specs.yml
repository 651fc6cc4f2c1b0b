---
argument_specs:
  main:
    short_description: Copy this host's backups to an S3 bucket, and schedule restore drills
    description:
      - >-
        Uploads the backups of this host's stores to S3-compatible storage with restic, on a timer. Each store has one encrypted repository for
        each host. A second timer restores each store's newest backup into a temporary server, and reads all other backups.
      - >-
        A host does not write to a repository that has the backups of an earlier host, unless another member of the same cluster already
        uploads.
    options:
      offsite_bucket: &offsite_bucket
        description: URL of the bucket, as C(https://host[:port]/bucket[/prefix]). Give each platform its own bucket or prefix.
        type: str
        default: "{{ platform_backup_bucket | default('') }}"
      offsite_access_key_id: &offsite_access_key_id
        description: ID of the access key for the bucket. The key must be allowed to list, read, write and delete objects.
        type: str
        required: true
      offsite_secret_key: &offsite_secret_key
        description: Secret of the access key.
        type: str
        no_log: true
        required: true
      offsite_region:
        description: Region of the bucket.
        type: str
        default: us-east-1
      offsite_ca_file:
        description: File on the controller with the CA certificate of the S3 server. If empty, the system's CAs are trusted.
        type: str
        default: ""
      offsite_password: &offsite_password
        description: Password that encrypts the stores' backups in the bucket. Every host with a store has this password.
        type: str
        no_log: true
        required: true
      offsite_interval_seconds:
        description: Time between two uploads. An upload transfers only new data.
        type: int
        default: 300
      offsite_keep_hourly:
        description: Retention in the bucket, as the number of hours for which the last backup is kept.
        type: int
        default: 48
      offsite_keep_daily:
        description: Retention in the bucket, as the number of days for which the last backup is kept.
        type: int
        default: 30
      offsite_max_age_hours:
        description: Age of a store's newest backup in the bucket at which an alert fires.
        type: int
        default: 36
      offsite_take_over:
        description: >-
          Stores whose repositories new hosts may write to although the repositories have backups, separated by commas. The old backups then
          expire. Set it with C(-e) for one run.
        type: str
        default: ""
      offsite_drill_schedule:
        description: Schedule of the restore drill, as a systemd C(OnCalendar) expression. Each host adds a random delay of up to 2 hours.
        type: str
        default: "Sun *-*-* 04:00"
      offsite_drill_max_age_hours:
        description: Time without a restore drill after which an alert fires.
        type: int
        default: 192
      offsite_drill_directory:
        description: Directory for the drill's temporary files. It needs space for one store's backup and its restored data.
        type: path
        default: /var/lib/sutazai-drill
      offsite_drill_timeout_seconds:
        description: Time limit for loading and checking one backup in a drill.
        type: int
        default: 14400
      offsite_postgresql_repository_hosts:
        description: Hosts that have a pgBackRest repository.
        type: list
        elements: str
        default: "{{ groups['backup'] | default([]) if groups['postgresql'] | default([]) else [] }}"
      offsite_postgresql_repository_directory:
        description: Directory of the pgBackRest repository. The playbooks set it to C(pgbackrest_repository_directory).
        type: path
        default: /var/lib/pgbackrest
      offsite_postgresql_stanza: &offsite_postgresql_stanza
        description: Name of the pgBackRest stanza. The playbooks set it to C(pgbackrest_stanza).
        type: str
        default: "{{ platform_postgresql_scope | default('postgresql') }}"
      offsite_postgresql_superuser:
        description: Name of PostgreSQL's superuser. The playbooks set it to C(pgbackrest_postgresql_superuser).
        type: str
        default: "{{ platform_postgresql_superuser | default('postgres') }}"
      offsite_postgresql_passphrase:
        description: Passphrase of the pgBackRest repository, for the drill. The playbooks set it to C(pgbackrest_cipher_passphrase).
        type: str
        no_log: true
        default: ""
      offsite_postgresql_packages:
        description: Packages of additional PostgreSQL extensions, which the drill needs on a repository host that is not a database member.
        type: list
        elements: str
        default: []
  install:
    short_description: Install restic and the settings, without timers
    description:
      - Prepares a host for downloads from the bucket. Nothing is uploaded.
    options:
      offsite_bucket: *offsite_bucket
      offsite_access_key_id: *offsite_access_key_id
      offsite_secret_key: *offsite_secret_key
      offsite_password: *offsite_password
  controller:
    short_description: Upload, test or restore the controller's files
    description:
      - Runs restic on the controller, for the state directory and the inventory. Run it once per play.
    options:
      offsite_bucket: *offsite_bucket
      offsite_access_key_id: *offsite_access_key_id
      offsite_secret_key: *offsite_secret_key
      offsite_controller_password:
        description: >-
          Password that encrypts the controller's files in the bucket. If empty, the vault password of the run is used. No host gets this
          password.
        type: str
        no_log: true
        default: ""
      offsite_state_directory:
        description: The controller's state directory, which has the CA.
        type: str
        default: "{{ platform_state_directory | default('') }}"
      offsite_controller_paths:
        description: >-
          Additional files and directories of the controller to upload. The inventory, the state directory and a directory C(files) next to the
          inventory are always uploaded.
        type: list
        elements: str
        default: []
      offsite_controller_command:
        description: The operation. V(fetch) restores all of the controller's files, and V(fetch-state) restores only the state directory.
        type: str
        choices: [upload, drill, fetch, fetch-state]
        default: upload
      offsite_controller_target:
        description: The directory that V(fetch) or V(fetch-state) creates. It must be missing or empty.
        type: str
        default: "{{ offsite_state_directory }}"
  upload:
    short_description: Upload this host's newest backups now
    description:
      - Uploads the newest backup of each store, if the bucket does not have it.
    options:
      offsite_stores: &offsite_stores
        description: The stores to test or download. A host ignores the stores that it does not run.
        type: list
        elements: str
        default: [consul, rabbitmq, redis, postgresql, chroma, neo4j, applications]
  drill:
    short_description: Run a restore drill now
    description:
      - Registers the results as C(__offsite_drill). The caller must fail if C(rc) is not 0.
    options:
      offsite_stores: *offsite_stores
  fetch:
    short_description: Download this host's newest backups
    description:
      - >-
        Puts the newest backup of each store into the store's backup directory, and registers the results as C(__offsite_fetch). An existing
        pgBackRest repository is moved into a subdirectory.
    options:
      offsite_stores: *offsite_stores
      offsite_fetch_application:
        description: For the store C(applications), the only application to download. By default, all are downloaded.
        type: str
        default: ""
      offsite_fetch_until: &offsite_fetch_until
        description: A time such as C(20261124T220000Z). Newer backups are ignored.
        type: str
        default: ""
      offsite_fetch_skip: &offsite_fetch_skip
        description: Repositories to ignore, such as C(redis/node-1), separated by commas.
        type: str
        default: ""
      offsite_fetch_stage:
        description: Whether to keep the existing pgBackRest repository in use until the entry point C(activate) runs.
        type: bool
        default: false
  activate:
    short_description: Replace the pgBackRest repository with the download
    description:
      - Completes a C(fetch) with C(offsite_fetch_stage). PostgreSQL and its backups must be stopped.
    options: {}
  stop_postgresql_backups:
    short_description: Stop pgBackRest before its repository is replaced
    description:
      - Stops the timers and running backups on a repository host. Fails first if the bucket has no backup of PostgreSQL.
    options:
      offsite_fetch_until: *offsite_fetch_until
      offsite_fetch_skip: *offsite_fetch_skip
  forget_hosts:
    short_description: Remove the lost hosts from a restored Consul
    description:
      - >-
        Removes all nodes, Patroni's keys and Neo4j's lock after a snapshot was restored on new hosts. The running agents register again.
        Run it on one server.
    options:
      offsite_postgresql_stanza: *offsite_postgresql_stanza
      offsite_consul_token:
        description: Consul's management token.
        type: str
        no_log: true

  versions:
    short_description: Read which versions of PostgreSQL and Redis wrote the backups in the bucket
    description: Runs on the controller, and changes nothing.
    options:
      offsite_bucket: *offsite_bucket
      offsite_access_key_id: *offsite_access_key_id
      offsite_secret_key: *offsite_secret_key
      offsite_password: *offsite_password
      offsite_postgresql_stanza: *offsite_postgresql_stanza
      offsite_fetch_until: *offsite_fetch_until
      offsite_fetch_skip: *offsite_fetch_skip
