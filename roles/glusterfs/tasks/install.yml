---
# These packages include the brick and the self-heal daemon. glusterfs-server would only add glusterd.
- name: Install the GlusterFS packages
  sutazai.platform.packages:
    name: [glusterfs-client, glusterfs-common]
