---
- name: Fail if a variable of the registry role is invalid
  sutazai.platform.check_rules:
    role: registry
