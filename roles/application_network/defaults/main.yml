---
application_network_applications: "{{ query('sutazai.platform.applications', 'stores') }}"
application_network_encrypted: true
application_network_managers: "{{ groups['swarm_managers'] }}"
