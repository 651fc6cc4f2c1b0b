---
# A node can remove its network only after a manager has removed the Swarm's networks.
- name: Remove the networks of absent applications from the Swarm
  sutazai.platform.application_network:
    policy: "{{ __application_network_policy }}"
    manager: true
    encrypted: "{{ application_network_encrypted }}"
    remove_absent: true
  when: __application_network_is_manager

- name: Remove the networks and rules of absent applications from the other nodes
  sutazai.platform.application_network:
    policy: "{{ __application_network_policy }}"
    encrypted: "{{ application_network_encrypted }}"
    remove_absent: true
  when:
    - not __application_network_is_manager
    - application_network_managers | intersect(ansible_play_hosts) | length > 0 # otherwise the services may still exist
