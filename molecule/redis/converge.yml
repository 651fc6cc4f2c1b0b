---
- name: Form the Redis Cluster
  hosts: redis
  become: true
  roles:
    - sutazai.platform.redis
