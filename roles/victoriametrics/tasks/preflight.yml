---
- name: Fail if a variable of the victoriametrics role is invalid
  sutazai.platform.check_rules:
    role: victoriametrics
