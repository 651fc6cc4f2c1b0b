---
- name: Fail if a variable of the log_shipper role is invalid
  sutazai.platform.check_rules:
    role: log_shipper
