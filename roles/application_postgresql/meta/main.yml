---
galaxy_info:
  role_name: application_postgresql
  author: SutazAI platform team
  description: A private PostgreSQL database for each application, and a PgBouncer for it on each Swarm host
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
