---
galaxy_info:
  role_name: glusterfs
  author: SutazAI platform team
  description: Keeps three copies of the applications' volumes in GlusterFS, and mounts them on the Swarm's nodes
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
