---
- name: Install the nftables package
  sutazai.platform.packages:
    name: [nftables, iproute2]
  when: not __application_network_is_current
