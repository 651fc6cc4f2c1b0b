---
- name: Fail if a variable of the swarm role is invalid
  sutazai.platform.check_rules:
    role: swarm
