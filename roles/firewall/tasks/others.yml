---
- name: Find the addresses that the other firewalls block
  sutazai.platform.firewall_info:
    members: "{{ lookup('sutazai.platform.firewall_policy', 'members') }}"
  delegate_to: "{{ item }}"
  loop: "{{ __firewall_others }}"
  any_errors_fatal: false # otherwise an unreachable host ends the play, even if it is ignored
  ignore_unreachable: true # a dead host blocks nothing
  register: __firewall_asked

- name: Fail if another firewall would block a host of this run
  ansible.builtin.assert:
    that: __blocking | length == 0
    quiet: true
    fail_msg: >-
      The firewall on {{ __blocking | map(attribute='item') | join(', ') }} does not allow
      {{ __blocking | map(attribute='missing') | flatten | unique | join(', ') }} yet, and this run does not update it. First run the playbook
      sutazai.platform.firewall without --limit.
  vars:
    __blocking: "{{ __firewall_asked.results | selectattr('missing', 'defined') | selectattr('missing') | list }}"
  any_errors_fatal: true
