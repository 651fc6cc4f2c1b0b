---
# In place (unsafe_writes): in a container the file is a bind mount and can't be replaced by a rename.
- name: Add the inventory's hosts to /etc/hosts
  ansible.builtin.blockinfile:
    path: /etc/hosts
    block: |
      {% for host in base_hosts %}
      {{ hostvars[host]['platform_address'] }} {{ host if '.' in host else host ~ '.' ~ base_domain }} {{ __base_aliases[host] | default(host.split('.')[0]) }}
      {% endfor %}
    marker: "# {mark} sutazai.platform: the hosts of the inventory"
    unsafe_writes: true

# Debian's installer writes the host's own name to 127.0.1.1. Daemons that listen on platform_address alone aren't found there.
- name: Remove the hosts' names from loopback entries in /etc/hosts
  ansible.builtin.replace:
    path: /etc/hosts
    regexp: "{{ __base_loopback_names }}"
    replace: '\1'
    unsafe_writes: true

# vm.overcommit_memory belongs to Redis. An entry that an earlier release left in this file would override it at boot.
- name: Set kernel parameters
  ansible.posix.sysctl:
    name: "{{ item.key }}"
    value: "{{ omit if item.value is none else item.value }}"
    state: "{{ 'absent' if item.value is none else 'present' }}"
    reload: "{{ item.value is not none }}"
    sysctl_file: /etc/sysctl.d/90-sutazai.conf
  loop: "{{ {'vm.overcommit_memory': none} | combine(base_sysctl) | dict2items }}"
  loop_control:
    label: "{{ item.key }}"
  when: not __base_in_container
