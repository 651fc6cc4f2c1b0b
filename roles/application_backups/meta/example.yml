---
# In the inventory, set platform_address for each host, and the variable `applications`.
- name: Schedule the applications' backups
  hosts: backup:swarm_managers:agents:postgresql:application_redis
  become: true
  vars:
    application_backups_reserve_bytes: 53687091200
  roles:
    - sutazai.platform.application_backups
