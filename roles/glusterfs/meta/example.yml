---
# Apply the roles base and pki first. The inventory sets platform_address for each host, and has three hosts in the group volumes.
- name: Install and mount the replicated file system
  hosts: volumes:swarm_managers:agents
  become: true
  vars:
    glusterfs_data_directory: /data/volumes
  roles:
    - sutazai.platform.glusterfs
