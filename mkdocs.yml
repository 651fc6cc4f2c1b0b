---
# `make site` builds the manual into .cache/site.
site_name: sutazai.platform
site_dir: .cache/site
use_directory_urls: false
theme:
  name: readthedocs
  highlightjs: false # it would be loaded from a CDN
hooks: [tests/tools/mkdocs_hooks.py]
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
not_in_nav: |
  /reference/*/
  /repository/
nav:
  - Start:
      - index.md
      - tutorial.md
      - support-matrix.md
      - glossary.md
  - Install:
      - install.md
      - sizing.md
      - hosts.md
      - ports.md
      - firewall.md
      - artifacts.md
      - air-gap.md
      - preflight.md
      - migration.md
      - migration-compose.md
      - migration-postgresql.md
      - migration-postgresql-checks.md
      - migration-rabbitmq.md
      - migration-graph-and-vectors.md
      - migration-traffic.md
      - redis-copier.md
  - Applications:
      - applications.md
      - compose.md
      - application-images.md
      - application-stores.md
      - application-routes.md
      - application-networks.md
      - application-operations.md
  - Operate:
      - operations.md
      - upgrades.md
      - scaling.md
      - maintenance.md
      - disaster-recovery.md
      - backup-restore.md
      - secrets.md
      - security.md
      - audit.md
      - erasure.md
      - monitoring.md
      - alerts.md
      - failover-tests.md
      - troubleshooting.md
  - Components:
      - gateway.md
      - fabio.md
      - agents.md
      - workers.md
      - models.md
      - llama-server.md
      - frameworks.md
      - usage.md
      - memory.md
      - qdrant.md
      - history.md
      - postgresql.md
      - redis.md
      - rabbitmq.md
      - mesh.md
  - Reference:
      - api.md
      - limits.md
      - reference/README.md
      - architecture.md
      - decisions.md
      - figures.md
      - lab.md
      - licences.md
