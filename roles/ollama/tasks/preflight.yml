---
- name: Fail if a variable of the ollama role is invalid
  sutazai.platform.check_rules:
    role: ollama
