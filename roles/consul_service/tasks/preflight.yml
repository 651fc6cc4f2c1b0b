---
- name: Validate the Consul service settings
  sutazai.platform.check_rules:
    role: consul_service
