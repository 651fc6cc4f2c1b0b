---
- name: Fail if the distribution is not supported
  ansible.builtin.assert:
    that:
      - ansible_facts['distribution'] == 'Debian'
      - ansible_facts['distribution_major_version'] in __base_supported_releases
    fail_msg: >-
      {{ inventory_hostname }} runs {{ ansible_facts['distribution'] }} {{ ansible_facts['distribution_version'] }}, which is not supported. Install
      Debian {{ __base_supported_releases | join(' or ') }}, or remove the host from the inventory.
    success_msg: >-
      {{ 'This is a container: kernel settings (' ~ base_sysctl | join(', ') ~ ')'
         ~ " and the time service are skipped, because the container's host manages them." if __base_in_container
         else 'Debian ' ~ ansible_facts['distribution_version'] }}

- name: Find the running time service
  ansible.builtin.command:
    argv: "{{ ['systemctl', 'is-active'] + __base_time_services }}"
  register: __base_time_states
  changed_when: false # reads only
  failed_when: __base_time_states.stdout_lines | length != __base_time_services | length
  check_mode: false
  when: base_time_service == 'auto' and not __base_in_container
  tags: [base_install, base_service]

- name: Validate the time servers
  sutazai.platform.check_rules:
    role: base
  when: base_time_servers | length > 0 and not __base_in_container
  tags: [base_install]
