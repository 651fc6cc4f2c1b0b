---
- name: Fail if a variable of the prometheus role is invalid
  sutazai.platform.check_rules:
    role: prometheus
