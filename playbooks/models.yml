---
# Deploys the model servers: Ollama on the group ollama, and llama-server on the group llama_server. An empty group is skipped.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__skip_down_hosts: true}

- name: Deploy Ollama
  ansible.builtin.import_playbook: parts/converge.yml
  vars: {converge_role: ollama, converge_layer: models, converge_group: ollama}

- name: Deploy llama-server
  ansible.builtin.import_playbook: parts/converge.yml
  vars: {converge_role: llama_server, converge_layer: models, converge_group: llama_server}
