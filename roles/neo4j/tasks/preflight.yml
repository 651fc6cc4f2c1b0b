---
- name: Fail if a variable of the neo4j role is invalid
  sutazai.platform.check_rules:
    role: neo4j
