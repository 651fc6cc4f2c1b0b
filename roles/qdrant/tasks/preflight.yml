---
- name: Fail if a variable of the qdrant role is invalid
  sutazai.platform.check_rules:
    role: qdrant
