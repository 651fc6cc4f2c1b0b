---
# Changes nothing. apt continues after an interruption, and Python may not work until it has finished.
- name: Wait for an interrupted installation
  hosts: >-
    {{ lookup('sutazai.platform.within_limits',
              groups['all'] | reject('in', groups | select('match', 'legacy_') | map('extract', groups) | flatten) | list) }}
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Wait until apt has finished
      ansible.builtin.raw: test ! -d /var/lib/sutazai-debian-upgrade || flock /var/lib/sutazai-debian-upgrade true
      check_mode: false
      changed_when: false # it only waits

    - name: Close the connections that use the old Python
      ansible.builtin.meta: reset_connection
