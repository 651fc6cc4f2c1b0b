---
- name: Fail if a variable of the otel_collector role is invalid
  sutazai.platform.check_rules:
    role: otel_collector
