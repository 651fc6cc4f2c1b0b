---
argument_specs:
  main:
    short_description: Install a Qdrant cluster node
    description:
      - >-
        Installs the Qdrant vector database for your own applications. Agent memory does not use it. Clients connect to
        C(https://qdrant.service.consul:6333) and send the password in the C(api-key) header.
      - A cluster of three or more nodes tolerates the loss of one node. Each shard is stored on O(main:qdrant_replicas) nodes. A collection's shard
        count cannot be changed later, so create as many shards as the largest number of nodes that you expect.
    options: &options
      qdrant_version:
        description: Version of Qdrant.
        type: str
        default: 1.19.2
      qdrant_artifact_file:
        description: File name of the release archive on a mirror or in a bundle.
        type: str
        default: "qdrant-{{ __qdrant_architecture }}-unknown-linux-musl.tar.gz"
      qdrant_artifact_url:
        description: Download URL of the release archive.
        type: str
        default: "https://github.com/qdrant/qdrant/releases/download/v{{ qdrant_version }}/{{ qdrant_artifact_file }}"
      qdrant_artifact_sha256:
        description: >-
          SHA-256 checksum of the download. If empty, the controller fetches the publisher's checksum over HTTPS on first use and pins it in
          C(platform_state_directory).
        type: str
        default: ""
      qdrant_members:
        description: Hosts of the cluster. Use one host, or three or more.
        type: list
        elements: str
        default: "{{ groups['qdrant'] }}"
      qdrant_founder:
        description: Bootstrap node, which creates a new cluster. A node that is added later joins through the current leader.
        type: str
        default: "{{ qdrant_members | first }}"
      qdrant_replace_member:
        description: >-
          Host that has lost its data, and whose old peer the role may remove from the cluster. The playbook C(replace_host) sets this option. Pass it
          with C(-e), and do not keep it in the inventory.
        type: str
        default: ""
      qdrant_address:
        description: IP address at which clients and peers reach this node.
        type: str
        default: "{{ platform_address }}"
      qdrant_port:
        description: TLS port of the HTTP API.
        type: int
        default: 6333
      qdrant_grpc_port:
        description: TLS port of the gRPC API.
        type: int
        default: 6334
      qdrant_cluster_port:
        description: TCP port for communication between the nodes.
        type: int
        default: 6335
      qdrant_password:
        description: API key, which clients send in the C(api-key) header. The key grants full access. At least 16 characters.
        type: str
        required: true
        no_log: true
      qdrant_alternate_password:
        description: Second API key with full access. Set this option only while you rotate O(main:qdrant_password).
        type: str
        default: ""
        no_log: true
      qdrant_replicas:
        description: Default replication factor of new collections.
        type: int
        default: "{{ [2, qdrant_members | length] | min }}"
      qdrant_write_consistency_factor:
        description: >-
          Default number of replicas that must apply a write before Qdrant acknowledges it, for new collections. With 3 replicas and a factor of 2,
          every acknowledged write has two copies, and writes continue while one node is down.
        type: int
        default: 1
      qdrant_internal_login:
        description: Whether the nodes also require the API key from each other. Disable this option while you upgrade nodes that are older than 1.18.
        type: bool
        default: true
      qdrant_memory_max_percent:
        description: Memory limit, as a percentage of the host's RAM. Above the limit, Qdrant is killed and restarted.
        type: int
        default: "{{ 'qdrant' | sutazai.platform.memory_percent }}"
      qdrant_data_directory:
        description: Directory in which collections are stored.
        type: path
        default: /var/lib/qdrant
      qdrant_tls_ca_file:
        description: Path of the CA bundle that verifies the certificates of the other nodes.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      qdrant_tls_cert_file:
        description: Path of the host's TLS certificate, including the chain. A renewed certificate requires a restart.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      qdrant_tls_key_file:
        description: Path of the private key of the TLS certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      qdrant_tls_group:
        description: System group with read access to the private key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      qdrant_register_service:
        description: Whether to register Qdrant as a Consul service.
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      qdrant_service:
        description: Consul service name.
        type: str
        default: qdrant
      qdrant_wait_seconds:
        description: Time to wait until the cluster is healthy, in seconds. Allow time for a restarted node to load and recover its replicas.
        type: int
        default: 120
      qdrant_transfer_seconds:
        description: Time to wait until a replacement node has received all its replicas, in seconds.
        type: int
        default: 3600
  verify:
    short_description: Check the cluster's health and authentication
    description: Checks that all nodes are ready and follow one leader, that no replica is dead or recovering, and that this node requires authentication.
    options: *options
  restart:
    short_description: Restart Qdrant on this host
    description: Restarts Qdrant if the other nodes are healthy, and waits until the node has recovered its replicas. Run on one host at a time.
    options: *options
  rotate_certificate:
    short_description: Load a renewed certificate or CA bundle
    description: Restarts Qdrant if its certificate or the CA bundle has changed since the last start. Run on one host at a time.
    options: *options
  drain:
    short_description: Stop Qdrant on this host
    description: Stops Qdrant if the other nodes are healthy. Run on one host at a time. The service starts again at the next boot.
    options: *options
