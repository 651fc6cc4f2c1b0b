---
- name: Install Redis and Sentinel
  hosts: redis
  become: true
  roles:
    - sutazai.platform.redis
