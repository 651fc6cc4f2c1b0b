---
# A second migration: another Redis of the old host moves into the platform's Redis Cluster.
all:
  vars: {migration_name: carts, migration_parallel_days: 0}
redis_copier:
  hosts:
    redis-4:
  vars:
    redis_copier_source: "{{ company_old_address }}:6380"
    redis_copier_source_password: "{{ company_password }}"
    redis_copier_password: "{{ redis_admin_password }}"
    redis_copier_databases: {"0": "carts:"}
    redis_copier_clients: [carts]
