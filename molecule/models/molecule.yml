---
# Both model servers with a real model, Chroma, and a single Neo4j server.
platforms:
  - name: molecule-models-1
    groups: [prepare_base, prepare_pki, prepare_consul, ollama, llama_server]
  - name: molecule-models-2
    groups: [prepare_base, prepare_pki, prepare_consul, consul_servers, chroma, neo4j]
provisioner:
  env:
    MOLECULE_TESTS: consul_service ollama llama_server chroma neo4j
  inventory:
    group_vars:
      ollama:
        ollama_models: "{{ lab_models }}"
      llama_server:
        llama_server_model: smollm2
        # The GGUF file that Ollama 0.24 converts from the lab's model.
        llama_server_model_artifact_sha256: 1029dae1787056d4132a39c84c5586be8449e7475c74bce3d09d0c978259515b
        llama_server_model_artifact_url: "file:///var/lib/ollama/models/blobs/sha256-{{ llama_server_model_artifact_sha256 }}"
        llama_server_chat_template_file: "{{ playbook_dir }}/../../tests/e2e/llama_server_tools.jinja"
        llama_server_threads: 1
        # A mirror would take precedence over the URL.
        platform_artifact_mirror: ""
        platform_artifact_directory: "{{ lab_artifact_directory }}"
      neo4j:
        neo4j_heap_mb: 384
        neo4j_cache_mb: 32
