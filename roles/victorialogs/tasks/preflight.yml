---
- name: Fail if a variable of the victorialogs role is invalid
  sutazai.platform.check_rules:
    role: victorialogs
