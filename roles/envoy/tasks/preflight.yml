---
- name: Validate the sidecar settings
  sutazai.platform.check_rules:
    role: envoy
