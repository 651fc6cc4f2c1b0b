---
- name: Install Neo4j and its standby
  hosts: neo4j
  become: true
  roles:
    - sutazai.platform.neo4j

- name: Install the Redis copier
  hosts: redis_copier
  become: true
  roles:
    - sutazai.platform.redis_copier
