---
- name: Validate the Envoy gateway settings and routes
  sutazai.platform.check_rules:
    role: envoy_gateway
