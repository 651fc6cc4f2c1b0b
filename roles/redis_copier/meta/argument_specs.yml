---
argument_specs:
  main:
    short_description: Copy an old Redis server into the cluster, and keep the copy current
    description:
      - >-
        Runs an ordinary replica of the old server on this host, and a copier that writes each changed key to the cluster. Both sides serve meanwhile.
        Nothing is changed on the old server. The package is installed by the role C(runtime).
      - >-
        Refuses a server that is itself a replica or part of a cluster, one that is newer than this host's Redis, too little memory or disk, and prefixes that
        the cluster already has keys with. Names the commands in use whose keys may lie in several slots.
    options: &options
      redis_copier_source:
        description: The old server, C(host:port).
        type: str
        required: true
      redis_copier_source_user:
        description: Its user, if it has some. It needs the rights to replicate and to change users.
        type: str
        default: ""
      redis_copier_source_password:
        description: Its password.
        type: str
        no_log: true
        default: ""
      redis_copier_source_ca_file:
        description: Who has signed its certificate. With it, the old server is asked by TLS.
        type: path
        default: ""
      redis_copier_databases:
        description: Numbers of the databases that are copied, each with the prefix that its keys get in the cluster.
        type: dict
        default: "{{ dict(range(16) | map('string') | zip(range(16) | map('regex_replace', '^(.*)$', 'db\\1:'))) }}"
      redis_copier_nodes:
        description: Members of the cluster, C(host:port).
        type: list
        elements: str
      redis_copier_user:
        description: The cluster's user that writes there. It also holds writers, and changes O(redis_copier_clients).
        type: str
        default: admin
      redis_copier_password:
        description: Its password.
        type: str
        required: true
        no_log: true
      redis_copier_clients:
        description: >-
          Users of the cluster that belong to the services that move. They can write there only while clients use the cluster. Leave out users that other
          services have, too.
        type: list
        elements: str
        default: []
      redis_copier_large_bytes:
        description: Larger keys are copied now and then only, in pieces.
        type: int
        default: 8388608
      redis_copier_large_seconds:
        description: How often, if they have changed. Streams are copied as often, because their readers cause no events.
        type: int
        default: 60
      redis_copier_metrics_address:
        description: Where its metrics are served.
        type: str
        default: 127.0.0.1
      redis_copier_metrics_port:
        description: The port of its metrics.
        type: int
        default: 9106
      redis_copier_tls_ca_file:
        description: The certificates that the cluster's are checked with.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      redis_copier_tls_cert_file:
        description: The host's certificate, for an old server that is asked by TLS.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      redis_copier_tls_key_file:
        description: The certificate's key.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      redis_copier_tls_group:
        description: System group that may read the key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      redis_copier_share_percent: &share
        description: How many of the keys C(compare) compares, chosen at random.
        type: float
        default: 100
      redis_copier_side: &side
        description: Which side clients are to write to after C(switch).
        type: str
        choices: [new, old]
        default: new
      redis_copier_hold_seconds: &hold
        description: How long C(switch) lets writers wait at most. If that isn't enough, it leaves everything as it was.
        type: float
        default: 2
      redis_copier_patience_seconds: &patience
        description: How long it may copy before a comparison or the switch, while everybody writes.
        type: int
        default: 3600
      redis_copier_wait_seconds: &wait
        description: How long the first copy of the old server's data onto this host may take.
        type: int
        default: 600
  verify:
    short_description: Whether the copier copies
    description: Asks the copier how far it is; changes nothing. C(compare) tells whether both sides are the same.
    options: {redis_copier_wait_seconds: *wait}
  restart:
    short_description: Restart the replica and the copier
    description: They go on where they were, and compare everything.
    options: {redis_copier_wait_seconds: *wait}
  drain:
    short_description: Stop the copier on this host
    description: It starts again with the host.
    options: {}
  compare:
    short_description: Compare both sides by type, value and expiry
    description: Fails if keys differ, and names them. Sets C(redis_copier_result). Changes nothing.
    options: {redis_copier_share_percent: *share, redis_copier_patience_seconds: *patience}
  switch:
    short_description: Let clients write to the other side
    description:
      - >-
        Copies and compares while everybody writes. Then writers wait until the rest is copied and compared, too. The users of the side that was in use may
        only read from then on, and it is kept current. Sets C(redis_copier_result).
    options:
      redis_copier_side: *side
      redis_copier_hold_seconds: *hold
      redis_copier_patience_seconds: *patience
  end:
    short_description: End the copying
    description: Removes the passwords and the old server's data from this host. Who may write to which side stays as it is.
    options: {}
