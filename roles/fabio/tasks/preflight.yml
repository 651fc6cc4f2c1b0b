---
- name: Validate the Fabio settings
  sutazai.platform.check_rules:
    role: fabio
