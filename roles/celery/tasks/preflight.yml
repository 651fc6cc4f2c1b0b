---
- name: Fail if a variable of the celery role is invalid
  sutazai.platform.check_rules:
    role: celery
