---
# A token rotation runs only this file. The proxy's limits and rules depend on the models.
- name: Inspect the installed models
  ansible.builtin.include_tasks:
    file: inspect.yml
    apply: {tags: [ollama, ollama_register]}
  when: __ollama_sizing is undefined

- name: Set up the authenticating proxy and request queue for Ollama
  ansible.builtin.include_role:
    name: sutazai.platform.guard
  vars:
    guard_name: ollama
    guard_address: "{{ ollama_address }}"
    guard_port: "{{ ollama_port }}"
    guard_tls_ca_file: "{{ ollama_tls_ca_file }}"
    guard_tls_cert_file: "{{ ollama_tls_cert_file }}"
    guard_answer_seconds: "{{ ollama_answer_seconds }}"
    guard_stop_seconds: "{{ ollama_answer_seconds }}"
    guard_parallel: "{{ __ollama_parallel }}"
    guard_queue_maximum: "{{ ollama_queue_maximum }}"
    guard_queue_seconds: "{{ ollama_queue_seconds }}"
    guard_rules: "{{ __ollama_rules }}"

- name: Register Ollama in Consul
  ansible.builtin.include_role:
    name: sutazai.platform.consul_service
  vars:
    consul_service_name: "{{ ollama_service }}"
    consul_service_port: "{{ ollama_port }}"
    consul_service_meta: {metrics_port: "{{ ollama_port | string }}", metrics_path: /guard/metrics}
    consul_service_checks:
      # A prompt could load or unload a model. ollama-watchdog checks the models' processes.
      - name: Ollama responds
        http: "http://127.0.0.1:{{ __ollama_local_port }}/api/version"
        interval: 10s
        timeout: 10s
      - name: It can be reached
        tcp: "{{ __ollama_host }}:{{ ollama_port }}"
        tcp_use_tls: true
        tls_skip_verify: true
        interval: 10s
        timeout: 2s
  when: ollama_register_service
