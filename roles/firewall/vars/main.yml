---
__firewall_policy: "{{ lookup('sutazai.platform.firewall_policy') if firewall_enabled | bool else omit }}"
# The hosts with a firewall that this run does not update, usually because of --limit.
__firewall_others: >-
  {{ groups['all'] | difference(ansible_play_hosts_all + groups['platform_down'] | default([])) | map('extract', hostvars)
     | selectattr('firewall_enabled', 'defined')
     | selectattr('firewall_enabled', 'truthy', convert_bool=true) | map(attribute='inventory_hostname') | sort }}
