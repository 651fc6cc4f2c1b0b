---
- name: Fail if a variable of the flower role is invalid
  sutazai.platform.check_rules:
    role: flower
