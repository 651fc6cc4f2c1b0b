---
galaxy_info:
  role_name: application_redis
  author: SutazAI platform team
  description: One replicated Redis with Sentinel failover for each application
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
