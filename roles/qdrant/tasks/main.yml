---
- name: Validate the Qdrant settings
  ansible.builtin.import_tasks: preflight.yml
  tags: [qdrant, qdrant_preflight]
- name: Check a change of the Qdrant passwords
  ansible.builtin.import_tasks: password.yml
  when: qdrant_members | length > 1
  tags: [qdrant, qdrant_install]
- name: Install Qdrant
  ansible.builtin.import_tasks: install.yml
  tags: [qdrant, qdrant_install]
- name: Prepare a new Qdrant node
  ansible.builtin.import_tasks: join.yml
  tags: [qdrant, qdrant_service]
- name: Start and enable Qdrant
  ansible.builtin.import_tasks: service.yml
  tags: [qdrant, qdrant_service]
- name: Complete the Qdrant node's membership
  ansible.builtin.import_tasks: cluster.yml
  tags: [qdrant, qdrant_service]
- name: Register Qdrant in Consul
  ansible.builtin.include_tasks:
    file: register.yml
    apply: {tags: [qdrant, qdrant_register]}
  tags: [qdrant, qdrant_register]
