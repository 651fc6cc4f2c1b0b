---
# Scales the platform to match the inventory. New hosts in a component's group join it, and hosts in <group>_removed leave it.
# Each scale_*.yml playbook can also run alone. Consul comes last, so that removed hosts can deregister their services first.
- name: Check that the applications keep their data
  ansible.builtin.import_playbook: parts/applications/check_data.yml
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
- name: Check the hosts' Debian releases
  ansible.builtin.import_playbook: parts/check_releases.yml
  tags: [always]

- name: Prepare the new hosts
  ansible.builtin.import_playbook: parts/prepare_new_hosts.yml
- name: Scale RabbitMQ
  ansible.builtin.import_playbook: scale_messaging.yml
  vars: &prepared {__firewall_updated: true}
- name: Scale Redis
  ansible.builtin.import_playbook: scale_cache.yml
  vars: *prepared
- name: Scale PostgreSQL
  ansible.builtin.import_playbook: scale_database.yml
  vars: *prepared
- name: Deploy the model servers
  ansible.builtin.import_playbook: models.yml
- name: Deploy Chroma, Qdrant and Neo4j
  ansible.builtin.import_playbook: memory.yml
- name: Deploy Fabio, which the applications' store proxies need
  ansible.builtin.import_playbook: fabio.yml
- name: Scale the Swarm and the workers
  ansible.builtin.import_playbook: scale_agents.yml
  vars: *prepared
- name: Rebalance the Chroma collections
  ansible.builtin.import_playbook: parts/memory_home.yml
- name: Scale Fabio
  ansible.builtin.import_playbook: scale_fabio.yml
  vars: *prepared
- name: Deploy the gateways and load balancers
  ansible.builtin.import_playbook: gateway.yml
- name: Update monitoring and tracing
  ansible.builtin.import_playbook: observability.yml
- name: Scale Consul
  ansible.builtin.import_playbook: scale_discovery.yml
  vars: *prepared

- name: Copy the new hosts' backups to the bucket, if the inventory has one
  ansible.builtin.import_playbook: offsite.yml
