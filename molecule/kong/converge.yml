---
- name: Install Kong
  hosts: gateways
  become: true
  roles:
    - sutazai.platform.kong
