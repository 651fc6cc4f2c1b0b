---
- name: Validate the Neo4j settings
  ansible.builtin.import_tasks: preflight.yml
  tags: [neo4j, neo4j_preflight]
- name: Install Neo4j
  ansible.builtin.import_tasks: install.yml
  tags: [neo4j, neo4j_install]
- name: Start and enable Neo4j
  ansible.builtin.import_tasks: service.yml
  tags: [neo4j, neo4j_service]
- name: Register Neo4j in Consul
  ansible.builtin.include_tasks:
    file: register.yml
    apply: {tags: [neo4j, neo4j_register]}
  vars: {__neo4j_standby_registered: true}
  tags: [neo4j, neo4j_register]
- name: Schedule Neo4j backups with a systemd timer
  ansible.builtin.include_tasks:
    file: backup_timer.yml
    apply: {tags: [neo4j, neo4j_backup_timer]}
  tags: [neo4j, neo4j_backup_timer]
