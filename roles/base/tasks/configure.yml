---
- name: Read /etc/hosts
  ansible.builtin.slurp:
    src: /etc/hosts
  register: __base_hosts_file

# Debian's installer writes the host's own name to 127.0.1.1. Daemons that listen on platform_address alone aren't found there.
- name: Add the inventory's hosts to /etc/hosts, and remove their loopback entries
  sutazai.platform.files:
    files:
      - path: /etc/hosts
        content: "{{ lookup('sutazai.platform.template', 'hosts.j2') | regex_replace(__base_loopback_names, __base_other_names, multiline=true) }}"
        in_place: "{{ __base_in_container }}" # a bind mount cannot be replaced
  vars:
    __base_other_names: '\1'

- name: Set kernel parameters
  sutazai.platform.files:
    files:
      - path: /etc/sysctl.d/90-sutazai.conf
        content: "{{ lookup('sutazai.platform.template', 'sysctl.conf.j2') }}"
        validate: /sbin/sysctl -p %s # applies the values, so the file is saved only after the kernel has accepted them
  when: not __base_in_container
