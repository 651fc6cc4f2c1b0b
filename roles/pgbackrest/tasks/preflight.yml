---
- name: Validate the pgBackRest settings
  sutazai.platform.check_rules:
    role: pgbackrest
