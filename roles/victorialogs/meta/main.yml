---
galaxy_info:
  role_name: victorialogs
  author: SutazAI platform team
  description: Runs VictoriaLogs, which stores and searches the logs of all hosts
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
