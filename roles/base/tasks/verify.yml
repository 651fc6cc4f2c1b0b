---
- name: Resolve every host by name
  ansible.builtin.command:
    argv: "{{ ['getent', 'hosts'] + base_hosts }}"
  changed_when: false # reads only
  check_mode: false
