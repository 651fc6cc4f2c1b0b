---
galaxy_info:
  role_name: log_shipper
  author: SutazAI platform team
  description: Sends a host's journal and log files to every VictoriaLogs instance
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
