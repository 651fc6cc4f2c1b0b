---
- name: Install Ollama
  hosts: ollama
  become: true
  roles:
    - sutazai.platform.ollama

- name: Install llama-server
  hosts: llama_server
  become: true
  roles:
    - sutazai.platform.llama_server

- name: Install Chroma
  hosts: chroma
  become: true
  roles:
    - sutazai.platform.chroma

- name: Install Neo4j
  hosts: neo4j
  become: true
  roles:
    - sutazai.platform.neo4j
