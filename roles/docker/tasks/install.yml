---
- name: Install the Docker packages
  sutazai.platform.packages:
    name: "{{ __docker_packages + ['dnsmasq-base', 'iproute2'] + __docker_apparmor_packages }}"
