---
- name: Validate the PgBouncer settings
  sutazai.platform.check_rules:
    role: pgbouncer
