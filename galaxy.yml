---
namespace: sutazai
name: platform
# Of the release that is being prepared: rises as soon as one is out, since ansible-galaxy installs no tarball over one of the same version.
version: 0.4.0
readme: README.md
authors:
  - SutazAI platform team
description: >-
  Turns a list of Debian hosts into the distributed SutazAI platform, and proves that it survives the loss of any host.
license:
  - Apache-2.0
# The one place for the address of the public repository, which there isn't yet. Galaxy refuses the tarball without it:
# repository: https://…
tags:
  - infrastructure
  - database
  - consul
  - rabbitmq
  - redis
  - postgresql
dependencies:
  community.crypto: ">=3.0.5"
  community.general: ">=11.4.2"
  community.postgresql: ">=4.2.0"
# What a user of the installed collection has no use for, and what people keep in a checkout: hosts, secrets, keys.
build_ignore:
  - ".*"
  - "*/.*"
  - "*.tar.gz"
  - ansible.cfg
  - Makefile
  - mkdocs.yml
  - pyproject.toml
  - requirements.in
  - benchmarks
  - lab
  - molecule
  - tests
  # Of the runtime, the roles need the source and the lock files.
  - runtime/dist
  - runtime/requirements.in
  - runtime/tests
  - changelogs/config.yaml
  # The example is in examples/.
  - inventories
  - inventory*
  - hosts*
  - group_vars
  - host_vars
  - "*vault.yml"
  - "*.txt"
  - vault*
  - "*.key"
  - "*.pem"
  # They would hide sutazai.platform.backup and sutazai.platform.restore.
  - playbooks/backup
  - playbooks/restore
