major_changes:
  - >-
    ``playbooks/migrate/`` moves an older platform's PostgreSQL, Redis and RabbitMQ to the new one while both are used, in three phases with a way back from
    each, which keeps what was written since (docs/migration.md).
minor_changes:
  - >-
    preflight - refuses hosts of the groups ``legacy_postgresql``, ``legacy_pgbouncer``, ``legacy_redis``, ``legacy_rabbitmq``, ``legacy_gateway`` and
    ``legacy_agents``, unless they are in ``preflight_extra_groups``.
  - >-
    ``playbooks/migrate/finish.yml`` lets the old platform go no sooner than ``migration_parallel_days`` (14) after phase 3.
