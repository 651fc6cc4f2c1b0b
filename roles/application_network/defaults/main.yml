---
application_network_applications: "{{ query('sutazai.platform.applications', 'stores') }}"
application_network_encrypted: true
application_network_managers: "{{ groups['swarm_managers'] }}"
application_network_mtu: 0
application_network_test_seconds: 60
