---
- name: Fail if a variable of the alertmanager role is invalid
  sutazai.platform.check_rules:
    role: alertmanager
