---
- name: Fail if a variable of the registrar role is invalid
  sutazai.platform.check_rules:
    role: registrar
