---
- name: Validate the Kong settings and routes
  sutazai.platform.check_rules:
    role: kong
