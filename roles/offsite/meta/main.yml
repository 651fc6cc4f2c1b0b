---
galaxy_info:
  role_name: offsite
  author: SutazAI platform team
  description: Copies all backups to an S3 bucket, encrypted, and tests them with restore drills
  license: Apache-2.0
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
