---
# Scales Chroma. Collections are rebalanced onto new hosts in the group chroma and off the hosts in chroma_removed. Agents keep reading and writing.
# The playbook is idempotent: if it is interrupted, run it again.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Allow the new members in every firewall
  ansible.builtin.import_playbook: firewall.yml
  when: __firewall_updated is not defined
- name: Deploy the Chroma shards
  ansible.builtin.import_playbook: memory.yml
- name: Update the workers' list of shards
  ansible.builtin.import_playbook: workers.yml
- name: Rebalance the Chroma collections
  ansible.builtin.import_playbook: parts/memory_home.yml
