---
- name: Check that the Qdrant cluster can spare this node
  ansible.builtin.import_tasks: spare.yml

- name: Restart Qdrant
  sutazai.platform.clustered_service:
    name: qdrant
    state: restarted

- name: Wait until the Qdrant node has recovered its replicas
  ansible.builtin.include_tasks: verify.yml
