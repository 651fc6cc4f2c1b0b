---
argument_specs:
  main:
    short_description: Schedule backups of each application's databases, Redis and volumes
    description:
      - >-
        The hosts that have an application's data save it with restic to every repository. An application's setting C(backup) has its schedule
        and retention. Apply the role to the repository hosts, the Swarm's nodes, and the hosts of PostgreSQL and the applications' Redis.
    options:
      application_backups_hosts: &application_backups_hosts
        description: The hosts that each keep a complete repository.
        type: list
        elements: str
        default: "{{ groups['backup'] | default([]) }}"
      application_backups_port:
        description: Port of the repositories. Use one value for all hosts.
        type: int
        default: 8433
      application_backups_directory: &application_backups_directory
        description: Directory for the repository, restic's cache and temporary dumps. A change does not move existing backups.
        type: path
        default: /var/lib/sutazai-application-backups
      application_backups_reserve_bytes:
        description: Disk space that a repository leaves free, in bytes. V(0) means 20 % of the disk, up to 10 GiB.
        type: int
        default: 0
      application_backups_service_seconds:
        description: Time that a restore waits for the services to stop, and again to start, in seconds.
        type: int
        default: 600
      application_backups_postgresql_port:
        description: Port of PostgreSQL.
        type: int
        default: "{{ platform_postgresql_port | default(5432) }}"
      application_backups_postgresql_superuser:
        description: Name of PostgreSQL's superuser.
        type: str
        default: "{{ platform_postgresql_superuser | default('postgres') }}"
      application_backups_tls_ca_file:
        description: Path of the CA bundle.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      application_backups_tls_cert_file:
        description: Path of the host's certificate chain.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      application_backups_tls_key_file:
        description: Path of the host's private key.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      application_backups_tls_group:
        description: The system group that may read the private key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
  verify:
    short_description: Verify that this host's repository is readable
    options:
      application_backups_hosts: *application_backups_hosts
  backup_age:
    short_description: Report the age of the applications' newest backups
    options:
      application_backups_hosts: *application_backups_hosts
  backup:
    short_description: Back up applications now
    options:
      application_backups_application: &application_backups_application
        description: Name of the application. For a backup, an empty name selects all applications.
        type: str
        default: ""
  restore:
    short_description: Restore one application
    description:
      - Run it on all reachable hosts of the role together. Check mode lists the backups.
    options:
      application_backups_application: *application_backups_application
      application_backups_restore_from:
        description: A time such as C(20261124T220000Z). Newer backups are ignored.
        type: str
        default: ""
      application_backups_restore_without:
        description: Parts to leave unchanged, separated by commas, such as C(postgresql,volumes/cache). V(intact) restores only lost local volumes.
        type: str
        default: ""
      application_backups_restore_host:
        description: The new host of local volumes whose node is down or lost. The default is the host that saved them.
        type: str
        default: ""
      application_backups_restore_replace_data:
        description: Whether the restore may stop the application and replace its data.
        type: bool
        default: false
      application_backups_restore_accept_data_loss:
        description: Whether to continue if the current data cannot be saved.
        type: bool
        default: false
  leave:
    short_description: Stop this host's backups permanently, and delete their password. A repository is kept
    options:
      application_backups_directory: *application_backups_directory
