---
- name: Install the nftables package
  sutazai.platform.packages:
    name: [nftables, iproute2]
  when: __application_network_found.differences | length > 0
