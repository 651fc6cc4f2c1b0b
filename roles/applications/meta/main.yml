---
galaxy_info:
  role_name: applications
  author: SutazAI platform team
  description: Services from the inventory or from Compose files, with their files and images, in the Swarm
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
