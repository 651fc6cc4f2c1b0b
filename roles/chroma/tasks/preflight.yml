---
- name: Fail if a variable of the chroma role is invalid
  sutazai.platform.check_rules:
    role: chroma
