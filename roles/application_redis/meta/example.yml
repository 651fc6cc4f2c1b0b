---
# Apply the roles base and pki first. The group application_redis has 3 hosts, and the inventory sets platform_address for each.
- name: Deploy a Redis for each application that uses one
  hosts: application_redis
  become: true
  vars:
    applications:
      - name: shop
        compose_file: files/compose.yml
        redis:
          options: {maxmemory: 1gb}
  roles:
    - sutazai.platform.application_redis
