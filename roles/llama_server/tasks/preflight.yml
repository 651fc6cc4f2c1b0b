---
- name: Fail if a variable of the llama_server role is invalid
  sutazai.platform.check_rules:
    role: llama_server
