---
- name: Fail if a variable of the grafana role is invalid
  sutazai.platform.check_rules:
    role: grafana
