---
- name: Validate the settings of the off-site backups
  sutazai.platform.check_rules:
    role: offsite
