---
- name: Create the consul user with read access to the TLS key
  ansible.builtin.user:
    name: consul
    groups: ["{{ consul_tls_group }}"]
    append: true
    system: true
    home: "{{ __consul_data }}"
    create_home: false
    shell: /usr/sbin/nologin

- name: Install the packages for DNS forwarding
  sutazai.platform.packages:
    name: [dnsmasq-base, iproute2]
  when:
    - consul_dns_forwarding
    - __consul_host.uses_resolved or not __consul_host.forwarder_installed
    - __consul_host.package_lists or not ansible_check_mode

- name: Install the Consul binary
  ansible.builtin.import_tasks: binary.yml
