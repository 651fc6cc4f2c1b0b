---
# In the inventory, set platform_address for each host.
- name: Block all traffic that the platform does not need
  hosts: all
  become: true
  vars:
    firewall_enabled: true
    firewall_operators: [192.0.2.0/24]
  roles:
    - sutazai.platform.firewall
