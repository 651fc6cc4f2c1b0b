---
# Older files that are exempt from a pylint rule of `make sanity`, which also fails if an entry is no longer needed.

# This code starts programs with subprocess. volume_server.py and host_report.py also run as scripts, which print and exit.
ansible-bad-function:
  - plugins/module_utils/application_content/registry_storage.py
  - plugins/module_utils/applications/compose.py
  - plugins/module_utils/applications/sources.py
  - plugins/module_utils/builds/image.py
  - plugins/module_utils/builds/runtime.py
  - plugins/module_utils/bundle/artifact.py
  - plugins/module_utils/bundle/build.py
  - plugins/module_utils/common/backup_files.py
  - plugins/module_utils/common/python_environment.py
  - plugins/module_utils/failover/faults.py
  - plugins/module_utils/failover/memory.py
  - plugins/module_utils/migration/postgresql_dump.py
  - plugins/module_utils/migration/store_host.py
  - plugins/module_utils/migration/volume_link.py
  - plugins/module_utils/migration/volume_server.py
  - plugins/module_utils/packages/host_report.py
  - plugins/module_utils/postgresql/archive_reader.py
  - plugins/module_utils/postgresql/pgbackrest_archive.py
  - plugins/module_utils/postgresql/wal.py
  - plugins/module_utils/preflight/apt_sources.py
  - plugins/module_utils/preflight/host_state.py
  - plugins/module_utils/volumes/directories.py
  - plugins/modules/deployed_keys_info.py
  - plugins/modules/glusterfs_brick.py

# Unused values are named _.
disallowed-name:
  - plugins/module_utils/applications/mounts.py
  - plugins/module_utils/swarm/data.py
  - plugins/plugin_utils/line_changes.py
  - programs/sutazai_offsite/applications/catalog.py
  - programs/sutazai_offsite/applications/databases.py
  - roles/exporter/files/frozen_units.py
  - roles/haproxy/files/acme_certificates.py

# The paths that are split are short.
use-maxsplit-arg:
  - plugins/module_utils/preflight/readings.py
  - plugins/modules/upgrade_info.py

# False alarm: the condition of a conditional expression runs first, and assigns the name.
used-before-assignment:
  - plugins/module_utils/applications/mounts.py

# The list grows on purpose, as the queue of a breadth-first search.
modified-iterating-list:
  - plugins/modules/failover_fault.py
