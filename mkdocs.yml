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
  - index.md
  - Start:
      - start/tutorial.md
      - start/planning.md
      - start/install.md
      - start/offline.md
  - Run agents:
      - run/deploy.md
      - run/stores.md
      - run/volumes.md
      - run/routes.md
      - run/models.md
      - run/workers.md
  - Operate:
      - operate/changes.md
      - operate/scaling.md
      - operate/upgrades.md
      - operate/backups.md
      - operate/secrets.md
      - operate/monitoring.md
  - Handle an incident:
      - incidents/troubleshooting.md
      - alerts.md
      - offsite-backups.md
      - incidents/recovery.md
  - Migrate an existing platform:
      - migrate/procedure.md
      - migrate/stores.md
  - Understand:
      - understand/architecture.md
      - understand/security.md
      - understand/results.md
  - Look up:
      - playbooks.md
      - reference/README.md
      - lookup/api.md
      - lookup/audit-log.md
      - lookup/compose.md
      - lookup/gateway.md
      - lookup/data-stores.md
      - lookup/optional-components.md
      - ports.md
      - support-matrix.md
      - lookup/glossary.md
  - Contribute:
      - contribute/lab.md
      - contribute/molecule.md
      - contribute/decisions.md
