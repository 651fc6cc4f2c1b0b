---
galaxy_info:
  role_name: application_proxy
  author: SutazAI platform team
  description: Gives applications their stores under the usual names and ports
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
