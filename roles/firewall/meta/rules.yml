---
# The role reports the same problem when it generates the host's rules.
vars:
  __firewall_problem: "{{ lookup('sutazai.platform.firewall_policy', 'problem') }}"
rules:
  - holds: "{{ not firewall_enabled | bool or not __firewall_problem }}"
    otherwise: "{{ __firewall_problem }}"
