---
- name: Validate the keepalived settings
  sutazai.platform.check_rules:
    role: keepalived
