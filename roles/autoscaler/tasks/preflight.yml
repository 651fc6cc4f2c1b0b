---
- name: Fail if a variable of the autoscaler role is invalid
  sutazai.platform.check_rules:
    role: autoscaler
