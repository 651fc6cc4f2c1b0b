---
ollama_models: "{{ lab_models }}"
ollama_allow_cpu: true # the lab's build has no GPU libraries
