---
galaxy_info:
  role_name: edge_fence
  author: SutazAI platform team
  description: Keeps a load balancer or gateway stopped if it has missed a change of API keys or routes
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
