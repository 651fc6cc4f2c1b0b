---
- name: Fail if an artifact setting is invalid
  sutazai.platform.check_rules:
    role: artifact
