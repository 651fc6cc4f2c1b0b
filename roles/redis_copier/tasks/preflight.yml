---
- name: Validate the source, cluster and database settings of the Redis copier
  sutazai.platform.check_rules:
    role: redis_copier
