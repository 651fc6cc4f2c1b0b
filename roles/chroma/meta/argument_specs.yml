---
argument_specs:
  main:
    short_description: Install a Chroma shard for agent memory
    description:
      - >-
        Installs Chroma, the vector database that stores agent memory. Each host of the group is a shard. An agent's memory is stored on one shard,
        which workers select by hashing the collection name. After you add a shard, run C(sutazai.platform.scale_memory) to rebalance.
      - Chroma has no TLS and no authentication, so it listens only on C(127.0.0.1). An authenticating proxy (the C(guard) role) admits only platform
        hosts. The proxy allows the collection API and blocks the database and tenant APIs.
      - Only the Rust server (C(chroma run)) is installed. The package's Python server is left out, because it allows remote code execution.
    options: &options
      chroma_version:
        description: Version of Chroma.
        type: str
        default: 1.5.9
      chroma_artifact_file:
        description: File name of the Chroma wheel to look for on the mirror or in the offline bundle.
        type: str
        default: "chromadb-{{ chroma_version }}-cp39-abi3-manylinux_2_17_{{ __chroma_architecture }}.manylinux2014_{{ __chroma_architecture }}.whl"
      chroma_artifact_url:
        description: Download URL of the wheel. The role has a built-in URL for the default version.
        type: str
        default: "{{ __chroma_artifacts[chroma_artifact_file].url | default('') }}"
      chroma_artifact_sha256:
        description: SHA-256 checksum of the wheel. The role has a built-in checksum for the default version.
        type: str
        default: "{{ __chroma_artifacts[chroma_artifact_file].sha256 | default('') }}"
      chroma_address:
        description: IP address on which the Chroma proxy listens.
        type: str
        default: "{{ platform_address }}"
      chroma_port:
        description: TLS port on which the Chroma proxy listens.
        type: int
        default: 8020
      chroma_client_groups:
        description: Inventory groups whose hosts may connect to Chroma. These hosts can read the memory of all tenants. Other hosts get HTTP 403.
        type: list
        elements: str
        default: [agents]
      chroma_answer_seconds:
        description: Request timeout, in seconds. A graceful shutdown waits this long for in-flight requests.
        type: int
        default: 60
      chroma_request_maximum_bytes:
        description: Maximum size of a request, in bytes.
        type: int
        default: 41943040
      chroma_memory_max_percent:
        description: >-
          Memory limit, as a percentage of the host's RAM. Above the limit, Chroma is killed and restarted. Indexes are held in memory, and one
          million vectors with 1024 dimensions need about 4 GiB. Each agent needs about 2.5 MB more.
        type: int
        default: "{{ 'chroma' | sutazai.platform.memory_percent }}"
      chroma_cached_indexes:
        description: >-
          Maximum number of collections whose index stays in RAM. Other indexes are loaded again when they are used. The minimum is 256. V(0) keeps
          Chroma's default of 65,536.
        type: int
        default: 0
      chroma_data_directory:
        description: Directory in which collections are stored.
        type: path
        default: /var/lib/chroma
      chroma_accept_data_loss:
        description: >-
          Whether a shard that has lost its data becomes available without a restore. Its agents then have an empty memory. Set it for one run,
          with C(-e).
        type: bool
        default: false
      chroma_tls_ca_file:
        description: Path of the CA bundle that verifies client certificates.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      chroma_tls_cert_file:
        description: Path of the host's TLS certificate, including the chain.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      chroma_tls_key_file:
        description: Path of the private key of the TLS certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      chroma_register_service:
        description: Whether to register Chroma as a Consul service.
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      chroma_service:
        description: Consul service name, shared by all shards.
        type: str
        default: chroma
      chroma_wait_seconds:
        description: Time to wait for Chroma to respond, in seconds.
        type: int
        default: 60
      chroma_backup_schedule:
        description: Backup schedule, as a systemd C(OnCalendar) expression.
        type: str
        default: daily
      chroma_backup_random_delay_seconds:
        description: Maximum random delay of a backup, in seconds. The delay prevents all shards from backing up at the same time.
        type: int
        default: 3600
      chroma_backup_keep:
        description: Number of backups to keep in C(/var/backups/chroma) on each host.
        type: int
        default: 7
  verify:
    short_description: Check that Chroma can read its data and requires a client certificate
    description: Checks that Chroma can read its data and requires a client certificate. Changes nothing.
    options: *options
  restart:
    short_description: Restart Chroma on this host
    description: Restarts Chroma on this host. In-flight requests finish before the restart. Workers retry until Chroma is available again.
    options: *options
  drain:
    short_description: Stop Chroma on this host
    description: Stops Chroma on this host. Run on one host at a time. In-flight requests finish first. The service starts again at the next boot.
    options: *options
  retire:
    short_description: Stop Chroma permanently on a host that was removed from the group
    description: Stops Chroma permanently on a host that was removed from the group. Fails if the shard still has collections. The data files are kept.
    options: *options
  backup:
    short_description: Back up Chroma on this host now
    description: >-
      Backs up Chroma on this host now, with the same systemd unit that scheduled backups use. Fails if the backup fails. The backup is stored on the
      host.
    options:
      chroma_backup_fetch_directory:
        description: Directory on the controller to which the new backup is also copied, under C(chroma/<host>). If empty, the backup is not copied.
        type: str
        default: ""
  backup_age:
    short_description: Check the age of this host's newest backup
    options:
      chroma_backup_max_age_hours:
        description: Maximum age of the newest backup, in hours. C(sutazai.platform.status) reports an older backup as a problem.
        type: int
        default: 26
  restore:
    short_description: Restore this host's collections from a backup while Chroma is running
    description: >-
      Restores this host's collections from a backup while Chroma is running. Fails if the shard has collections, unless
      O(chroma_restore_replace_data) is true.
    options:
      chroma_restore_from:
        description:
          - Backup to restore. If empty, the newest backup is restored.
          - A file name selects that backup.
          - A timestamp such as C(20261124T220000Z) selects the newest backup up to that time.
          - >-
            A directory on the controller, such as C(<backup_fetch_directory>/chroma), selects fetched backups. The directory must have one
            subdirectory for each host.
        type: str
        default: ""
      chroma_restore_replace_data:
        description: Whether to delete the existing collections before the restore.
        type: bool
        default: false
