---
- name: Install the nftables package
  sutazai.platform.packages:
    name: [nftables]
  when:
    - firewall_enabled | bool
    - __firewall_found is reachable and __firewall_found.differences | length > 0
