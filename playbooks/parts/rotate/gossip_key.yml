---
# Brings Consul's agents to the inventory's gossip key. Imported by rotate_secrets.yml. The agents do it together, without a restart.
- name: Rotate the gossip key
  hosts: all:&rotate_secrets_gossip_key
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Switch every Consul agent to the new gossip key
      ansible.builtin.include_role:
        name: sutazai.platform.consul
        tasks_from: rotate_gossip_key
