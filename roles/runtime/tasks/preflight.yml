---
- name: Fail if a variable of the runtime role is invalid
  sutazai.platform.check_rules:
    role: runtime
