---
galaxy_info:
  role_name: exporter
  author: SutazAI platform team
  description: Exports metrics of hosts, Redis, PostgreSQL and probes to Prometheus
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
