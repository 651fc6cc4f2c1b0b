---
- name: Inspect the installed models
  ansible.builtin.import_tasks: inspect.yml

- name: Apply the computed number of parallel requests
  when: ollama_parallel | int == 0
  block:
    # A server that this run has started is not in service yet, so it needs no rolling restart.
    - name: Write the number of parallel requests, and check whether Ollama uses it
      sutazai.platform.clustered_service:
        name: ollama
        files:
          - {path: "{{ __ollama_parallel_file | dirname }}", state: directory, mode: "0755"}
          - {path: "{{ __ollama_parallel_file }}", content: "OLLAMA_NUM_PARALLEL={{ __ollama_parallel }}\n"}
        restart_paths: "{{ __ollama_restart_paths }}"
        on_stale: "{{ 'restart' if __ollama_service.started | default(false) else 'report' }}"
      register: __ollama_resized

    - name: Record whether Ollama needs a restart
      ansible.builtin.set_fact:
        __ollama_service: "{{ __ollama_resized }}"
