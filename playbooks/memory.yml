---
# Deploys Chroma (the agents' memory), Qdrant and Neo4j, each on the group of that name. To add or remove a Chroma shard, use scale_memory.yml.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Deploy Chroma
  ansible.builtin.import_playbook: parts/converge.yml
  vars: {converge_role: chroma, converge_layer: memory, converge_group: chroma}

- name: Deploy Qdrant
  ansible.builtin.import_playbook: parts/converge.yml
  vars: {converge_role: qdrant, converge_layer: memory, converge_group: qdrant, converge_cluster: qdrant}

- name: Remove Neo4j from the hosts in neo4j_removed
  hosts: "{{ groups['neo4j_removed'] | default([]) | difference(groups['neo4j'] | default([])) | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  tags: [memory, neo4j]
  tasks:
    - name: Deregister and stop Neo4j
      ansible.builtin.include_role:
        name: sutazai.platform.neo4j
        tasks_from: retire

- name: Deploy Neo4j
  ansible.builtin.import_playbook: parts/converge.yml
  vars: {converge_role: neo4j, converge_layer: memory, converge_group: neo4j, converge_cluster: neo4j}
