---
- name: Stop Ollama gracefully
  ansible.builtin.include_tasks: drain.yml

- name: Start Ollama and the authenticating proxy
  sutazai.platform.clustered_service:
    name: "{{ item }}"
  loop: [ollama, "{{ __ollama_guard }}"]

- name: Wait until the model responds
  ansible.builtin.include_tasks: verify.yml
