---
# The policy contains no secrets, unlike the list that it is made from.
__application_network_policy: "{{ lookup('sutazai.platform.firewall_policy', 'applications', application_network_applications) }}"
# The first manager of this run manages the networks of the whole Swarm.
__application_network_manager: "{{ application_network_managers | select('in', ansible_play_hosts) | first | default('') }}"
__application_network_is_manager: "{{ inventory_hostname == __application_network_manager }}"
# Whether preflight.yml has run before, and found nothing to change.
__application_network_is_current: "{{ __application_network_found.differences | default(none) == [] and __application_network_applied is undefined }}"
# The results of preflight.yml.
__application_network_nodes: >-
  {{ ansible_play_hosts | map('extract', hostvars) | selectattr('__application_network_found.mtu', 'defined')
     | map(attribute='__application_network_found') | list }}
__application_network_mtu: "{{ application_network_mtu | int or (__application_network_nodes | map(attribute='mtu') | select | list + [1500]) | min }}"
