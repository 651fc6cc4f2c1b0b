---
glusterfs_members: "{{ groups['volumes'] }}"
# A brick disconnects an unlisted client at once, and a leaving node needs its mount until it is drained.
glusterfs_clients: "{{ ['swarm_managers', 'agents', 'swarm_managers_removed', 'agents_removed'] | select('in', groups) | map('extract', groups) | flatten }}"
glusterfs_data_directory: /var/lib/sutazai-volumes
glusterfs_ping_timeout_seconds: 10
glusterfs_reserve_percent: 5
glusterfs_cache_metadata: false
glusterfs_new_disks: ""
glusterfs_wait_seconds: 90
glusterfs_heal_seconds: 3600
glusterfs_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
glusterfs_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
glusterfs_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
