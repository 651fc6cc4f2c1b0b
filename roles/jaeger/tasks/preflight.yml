---
- name: Fail if a variable of the jaeger role is invalid
  sutazai.platform.check_rules:
    role: jaeger
