---
# Updates the firewall of every host, or removes it where firewall_enabled is false. Unreachable hosts are reported and skipped. See docs/start/planning.md.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Configure the firewall
  # The old servers of a migration are not part of the platform.
  hosts: >-
    {{ groups['all'] | reject('in', groups | select('match', 'legacy_') | map('extract', groups) | flatten) | list | sutazai.platform.existing_groups(groups) }}
  become: true
  gather_facts: false
  any_errors_fatal: true # a host must not join while another host's firewall still blocks it
  roles:
    - role: sutazai.platform.firewall
      tags: firewall
