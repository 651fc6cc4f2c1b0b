---
# Apply the roles base and pki first. The inventory sets platform_address for each host of the group logs.
- name: Send the logs of every host to the group logs
  hosts: all
  become: true
  vars:
    log_shipper_files: [/var/log/apt/history.log]
  roles:
    - sutazai.platform.log_shipper
