---
argument_specs:
  main:
    short_description: Run the replicated file system for the applications' volumes
    description:
      - >-
        Runs one GlusterFS brick on each of three hosts, and mounts the volume at C(/srv/sutazai-volumes) on those hosts and on the clients.
        Connections need TLS and the host's certificate. The role writes the volume files itself, so C(glusterd) does not run. Needs Debian 13.
    options: &options
      glusterfs_members:
        description: The three hosts that each store a copy of all files.
        type: list
        elements: str
        default: "{{ groups['volumes'] }}"
      glusterfs_clients:
        description: The other hosts that may mount the volume. Root on these hosts can read and change all files.
        type: list
        elements: str
        default: "{{ ['swarm_managers', 'agents', 'swarm_managers_removed', 'agents_removed'] | select('in', groups) | map('extract', groups) | flatten }}"
      glusterfs_data_directory:
        description: The directory for this host's copy, on XFS or ext4. Only root can enter it.
        type: path
        default: /var/lib/sutazai-volumes
      glusterfs_ping_timeout_seconds:
        description: The timeout for a silent host, in seconds. File access pauses for up to twice this time when a host dies.
        type: int
        default: 10
      glusterfs_reserve_percent:
        description: Writes fail when less than this part of the disk is free, in percent.
        type: int
        default: 5
      glusterfs_cache_metadata:
        description: >-
          Whether each node caches file names and attributes for one second. Small files are faster, but a node can see another node's change one second
          late, even under a lock. A change applies at the node's next reboot.
        type: bool
        default: false
      glusterfs_new_disks:
        description: The members whose copies are lost, separated by commas. Pass it with C(-e) for one run.
        type: str
        default: ""
      glusterfs_wait_seconds:
        description: Time to wait for the mount and the bricks, in seconds.
        type: int
        default: 90
      glusterfs_heal_seconds:
        description: Time to wait until a new or restarted brick has all files, in seconds.
        type: int
        default: 3600
      glusterfs_tls_ca_file:
        description: The CA bundle.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      glusterfs_tls_cert_file:
        description: The host's certificate chain. Its common name must be the host's inventory name.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      glusterfs_tls_key_file:
        description: The host's private key.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
  drain:
    short_description: Stop this host's brick, if all copies are complete
    options: *options
  health:
    short_description: Wait until all copies are complete, for up to glusterfs_heal_seconds
    options: *options
  restart:
    short_description: Restart this host's brick, and wait until it has caught up
    options: *options
  verify:
    short_description: Verify that the mount works and all copies are complete
    options: *options
  leave:
    short_description: Unmount the volume permanently on a client that has left the Swarm
    options: {}
