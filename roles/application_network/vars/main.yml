---
# The policy contains no secrets, unlike the list that it is made from.
__application_network_policy: "{{ lookup('sutazai.platform.firewall_policy', 'applications', application_network_applications) }}"
# The first manager of this run manages the networks of the whole Swarm.
__application_network_is_manager: "{{ [inventory_hostname] == (application_network_managers | select('in', ansible_play_hosts) | list)[:1] }}"
# Whether preflight.yml has run before, and found nothing to change.
__application_network_is_current: "{{ __application_network_found.differences | default(none) == [] }}"
