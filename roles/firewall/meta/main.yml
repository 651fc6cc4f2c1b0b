---
galaxy_info:
  role_name: firewall
  author: SutazAI platform team
  description: Default-deny host firewall with nftables, generated from the inventory
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
