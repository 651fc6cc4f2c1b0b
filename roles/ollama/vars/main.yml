---
__ollama_user: ollama
__ollama_binary: /usr/local/bin/ollama
__ollama_unit: /etc/systemd/system/ollama.service
__ollama_guard: sutazai-guard-ollama
__ollama_architecture: "{{ {'aarch64': 'arm64'}.get(ansible_facts['architecture'] | default('x86_64'), 'amd64') }}"
__ollama_host: "{{ '[' ~ ollama_address ~ ']' if ':' in ollama_address else ollama_address }}"
__ollama_url: "https://{{ __ollama_host }}:{{ ollama_port }}"
__ollama_local_port: 11434
__ollama_files_directory: "{{ ollama_data_directory }}/files"
__ollama_parallel_file: /etc/sutazai/ollama/parallel.env
__ollama_rocm_link: /opt/sutazai/ollama-rocm/libggml-hip.so
__ollama_parallel: "{{ ollama_parallel | int or __ollama_sizing.parallel }}"
__ollama_restart_paths: >-
  {{ [__ollama_binary, __ollama_unit] + ([] if ollama_parallel | int else [__ollama_parallel_file]) + ([__ollama_rocm_link] if ollama_rocm else []) }}
__ollama_watchdog: /usr/local/lib/sutazai/ollama-watchdog
__ollama_watchdog_unit: /etc/systemd/system/ollama-watchdog.service
# A loaded model is preferred, and gets the workers' options, so that nothing is unloaded. status.yml sets ollama_wait_seconds to 0, and loads nothing.
__ollama_probe_models: >-
  {{ __ollama_sizing.generating_models | select('in', __ollama_sizing.loaded_models) | list + __ollama_sizing.loaded_models
     + (__ollama_sizing.generating_models + ollama_models | map(attribute='name') | list if ollama_wait_seconds | int > 0 else []) }}
__ollama_probe: >-
  {{ {'path': '/api/generate',
      'body': {'model': __ollama_probe_models[0], 'prompt': '1', 'raw': true, 'stream': false, 'shift': false, 'options': {'num_predict': 1} } }
     if __ollama_probe_models[0] in __ollama_sizing.generating_models else {'path': '/api/embed', 'body': {'model': __ollama_probe_models[0], 'input': '1'} } }}
__ollama_managed_environment:
  [HOME, OLLAMA_HOST, OLLAMA_MODELS, OLLAMA_NUM_PARALLEL, OLLAMA_CONTEXT_LENGTH, OLLAMA_KEEP_ALIVE, OLLAMA_NO_CLOUD, OLLAMA_NOPRUNE]
# Ollama computes one request at a time. The second slot keeps it busy.
__ollama_embedding_slots: 2
# What needs a model, and what tells which there are. Other calls change models, which only this role does.
__ollama_platform_rules:
  - {path: /api/generate, port: "{{ __ollama_local_port }}", hosts: true, host_groups: "{{ __ollama_client_groups }}", queued: true}
  - {path: /api/chat, port: "{{ __ollama_local_port }}", hosts: true, host_groups: "{{ __ollama_client_groups }}", queued: true}
  - {path: /api/embed, port: "{{ __ollama_local_port }}", hosts: true, host_groups: "{{ __ollama_client_groups }}", queued: true, queue_name: embed,
     slots: "{{ __ollama_embedding_slots }}"}
  - {path: /v1/chat/completions, port: "{{ __ollama_local_port }}", hosts: true, host_groups: "{{ __ollama_client_groups }}", queued: true}
  - {path: /v1/embeddings, port: "{{ __ollama_local_port }}", hosts: true, host_groups: "{{ __ollama_client_groups }}", queued: true, queue_name: embed,
     slots: "{{ __ollama_embedding_slots }}"}
  - {path: /api/version, port: "{{ __ollama_local_port }}", hosts: true, host_groups: "{{ __ollama_client_groups }}"}
  - {path: /api/tags, port: "{{ __ollama_local_port }}", hosts: true, host_groups: "{{ __ollama_client_groups }}"}
  - {path: /api/ps, port: "{{ __ollama_local_port }}", hosts: true, host_groups: "{{ __ollama_client_groups }}"}
# Ordinary clients also use these paths. They connect through the store proxy of any Swarm host.
__ollama_application_rules:
  - {path: /v1/completions, port: "{{ __ollama_local_port }}", hosts: true, host_groups: "{{ __ollama_client_groups }}", queued: true}
  - {path: /v1/models, port: "{{ __ollama_local_port }}", hosts: true, host_groups: "{{ __ollama_client_groups }}"}
  - {path: /api/show, port: "{{ __ollama_local_port }}", hosts: true, host_groups: "{{ __ollama_client_groups }}"}
  - {path: /, exact: true, port: "{{ __ollama_local_port }}", hosts: true, host_groups: "{{ __ollama_client_groups }}"}
__ollama_serves_applications: "{{ applications | default([], true) | length > 0 }}"
__ollama_client_groups: "{{ (ollama_client_groups + ['swarm_managers', 'agents']) | unique if __ollama_serves_applications else ollama_client_groups }}"
# Each model has its own slots. The first model of each kind uses the general queues.
__ollama_model_rules: >-
  {%- set rules = [] -%}
  {%- set generating = __ollama_sizing.generating_models | default([]) -%}
  {%- set embedding = ollama_models | default([]) | map(attribute='name') | reject('in', generating) | list -%}
  {%- for names, paths in [(generating, ['/api/generate', '/api/chat']), (embedding, ['/api/embed'])] -%}
  {%- for name, path in names[1:] | product(paths) -%}
  {%- set _ = rules.append({'path': path, 'model': name | lower | regex_replace(':latest$', ''), 'port': __ollama_local_port, 'hosts': true,
                            'host_groups': __ollama_client_groups, 'queued': true, 'slots': __ollama_embedding_slots if path == '/api/embed' else 0,
                            'queue_name': name | regex_replace('[^A-Za-z0-9_.:-]', '_')}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ rules }}
__ollama_rules: "{{ __ollama_model_rules + __ollama_platform_rules + (__ollama_application_rules if __ollama_serves_applications else []) }}"
# Each file of each model: one in the format GGUF, or several as model hubs have them, which on a mirror begin with the model's name.
__ollama_files: >-
  {%- set found = [] -%}
  {%- for model in ollama_models -%}
  {%- set path = __ollama_files_directory ~ '/' ~ model.name -%}
  {%- for name, sha256 in (model.files | default({}, true)).items() -%}
  {%- set flat = (model.name ~ '-' ~ name) | replace('/', '-') | replace(':', '-') -%}
  {%- set _ = found.append({'name': flat, 'file': flat, 'sha256': sha256, 'member': '', 'path': path ~ '/' ~ name,
                            'url': (model.url ~ '/' ~ name) if model.url | default('') else ''}) -%}
  {%- else -%}
  {%- set _ = found.append({'name': model.name | replace(':', '-'), 'file': model.file | default(''), 'sha256': model.sha256 | default(''),
                            'member': model.member | default(''), 'path': path ~ '.gguf', 'url': model.url | default('')}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ found }}
__ollama_models: >-
  {%- set found = [] -%}
  {%- for model in ollama_models -%}
  {%- set path = __ollama_files_directory ~ '/' ~ model.name -%}
  {%- set files = model.files | default({}, true) -%}
  {%- set _ = found.append({'name': model.name, 'path': path if files else path ~ '.gguf', 'files': files | list,
                            'sha256': files | dictsort | string | replace('sha256:', '') | hash('sha256') if files
                                      else model.sha256 | default('') | replace('sha256:', ''),
                            'quantize': model.quantize | default(''), 'template': model.template | default(''),
                            'renderer': model.renderer | default(''), 'parser': model.parser | default(''),
                            'parameters': model.parameters | default({}), 'system': model.system | default('')}) -%}
  {%- endfor -%}
  {{ found }}
__ollama_chat_models: >-
  {%- set names = [] -%}
  {%- for model in ollama_models if model.kind | default('chat') == 'chat' and model.check_template | default(true) | bool -%}
  {%- set _ = names.append(model.name) -%}
  {%- endfor -%}
  {{ names }}
__ollama_test_messages: [{role: system, content: Respond in French.}, {role: user, content: Hello}]
# Of each model the digest here, and those of all hosts that were asked in this run.
__ollama_digests: >-
  {%- set found = [] -%}
  {%- for model in ollama_models -%}
  {%- set name = model.name if ':' in model.name else model.name ~ ':latest' -%}
  {%- set digests = [] -%}
  {%- for host in [inventory_hostname] + ansible_play_hosts -%}
  {%- set _ = digests.extend(hostvars[host].__ollama_tags.json.models | default([]) | selectattr('name', 'eq', name) | map(attribute='digest')) -%}
  {%- endfor -%}
  {%- set _ = found.append({'name': model.name, 'mine': digests[0] | default(''), 'others': digests[1:]}) -%}
  {%- endfor -%}
  {{ found }}
# Read on first use if ollama_artifact_sha256 is empty.
__ollama_checksum_url: "https://github.com/ollama/ollama/releases/download/v{{ ollama_version }}/sha256sum.txt"
__ollama_checksums:
  0.24.0/ollama-linux-amd64.tar.zst: 15c5f8d66ba06e0d3b4719df8868612dbd66e14e82760929bb3552e1657cdcdb
  0.24.0/ollama-linux-arm64.tar.zst: 6e9a3ce5f64e93312902e39c420ec336255f078a368ca25e99b339d08a6dfa4b
