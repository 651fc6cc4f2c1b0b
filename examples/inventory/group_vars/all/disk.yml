---
# Disk budgets, in percent of the disk. The oldest data is deleted when it exceeds its budget; 0 removes the budget.
# Together they fit a host that has every role and 30 GB. With larger disks, raise them until preflight warns (docs/start/planning.md#disk).

# Recorded tasks are deleted after this many days, or earlier if they exceed the budget.
celery_history_retention_days: 90
celery_history_max_disk_percent: 4

pgbackrest_max_disk_percent: 16
redis_backup_max_disk_percent: 2
prometheus_retention_max_disk_percent: 6
victorialogs_retention_max_disk_percent: 3
