---
galaxy_info:
  role_name: application_backups
  author: SutazAI platform team
  description: Backups and restores of single applications
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
