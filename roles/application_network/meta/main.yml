---
galaxy_info:
  role_name: application_network
  author: SutazAI platform team
  description: Docker networks and nftables rules that isolate the applications
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
