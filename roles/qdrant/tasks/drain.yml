---
- name: Check that the Qdrant cluster can spare this node
  ansible.builtin.import_tasks: spare.yml

- name: Stop Qdrant
  sutazai.platform.clustered_service:
    name: qdrant
    state: stopped
