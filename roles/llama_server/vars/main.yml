---
__llama_server_user: llama-server
__llama_server_binary: /usr/local/bin/llama-server
__llama_server_unit: /etc/systemd/system/llama-server.service
__llama_server_guard: sutazai-guard-llama-server
__llama_server_directory: /usr/local/share/llama-server
__llama_server_model_file: "{{ __llama_server_directory }}/model.gguf"
__llama_server_template_file: "{{ __llama_server_directory }}/chat-template.jinja"
__llama_server_architecture: "{{ {'aarch64': 'arm64'}.get(ansible_facts['architecture'] | default('x86_64'), 'x64') }}"
__llama_server_host: "{{ '[' ~ llama_server_address ~ ']' if ':' in llama_server_address else llama_server_address }}"
__llama_server_url: "https://{{ __llama_server_host }}:{{ llama_server_port }}"
__llama_server_local_port: 11436
__llama_server_local_url: "http://127.0.0.1:{{ __llama_server_local_port }}"
# --ctx-size is the total of all slots.
__llama_server_arguments: >-
  {{ ['--host', '127.0.0.1', '--port', __llama_server_local_port, '--model', __llama_server_model_file, '--alias', llama_server_model,
      '--parallel', llama_server_slots | int, '--ctx-size', llama_server_slots | int * llama_server_context_length | int,
      '--cache-ram', llama_server_prompt_cache_mb | int, '--jinja', '--offline', '--no-ui', '--no-slots']
     + (['--threads', llama_server_threads | int] if llama_server_threads | int else [])
     + (['--chat-template-file', __llama_server_template_file] if llama_server_chat_template_file else [])
     + llama_server_extra_arguments }}
__llama_server_template: >-
  {{ {'path': __llama_server_template_file, 'content': lookup('ansible.builtin.file', llama_server_chat_template_file, rstrip=false)}
     if llama_server_chat_template_file else {'path': __llama_server_template_file, 'state': 'absent'} }}
__llama_server_rule: {exact: true, port: "{{ __llama_server_local_port }}", hosts: true, host_groups: "{{ llama_server_client_groups }}"}
__llama_server_rules:
  - "{{ __llama_server_rule | combine({'path': '/v1/chat/completions', 'queued': true}) }}"
  - "{{ __llama_server_rule | combine({'path': '/v1/completions', 'queued': true}) }}"
  - "{{ __llama_server_rule | combine({'path': '/v1/embeddings', 'queued': true}) }}"
  - "{{ __llama_server_rule | combine({'path': '/v1/models'}) }}"
__llama_server_test_messages: [{role: system, content: Respond in French.}, {role: user, content: Hello}]
__llama_server_ignores_avx2: >-
  {{ 'avx2' in __llama_server_cpu.stdout_lines
     and 'system_info' in __llama_server_build.stdout and 'AVX2 = 1' not in __llama_server_build.stdout }}
