---
# In check mode a host may have none yet, and then there is nothing to judge.
- name: Verify Ollama's inference and authentication
  when: not ansible_check_mode
  module_defaults:
    ansible.builtin.uri:
      ca_path: "{{ ollama_tls_ca_file }}"
      client_cert: "{{ ollama_tls_cert_file }}"
      client_key: "{{ ollama_tls_key_file }}"
      use_proxy: false
      timeout: "{{ [ollama_wait_seconds | int, 30] | max }}" # also for who asks once, as status.yml does
  block:
    - name: Inspect the installed models
      ansible.builtin.import_tasks: inspect.yml

    - name: Send a test prompt to the model
      ansible.builtin.uri:
        url: "{{ __ollama_url }}{{ __ollama_probe.path }}"
        method: POST
        body_format: json
        body: "{{ __ollama_probe.body }}"
      register: __ollama_answer
      until: __ollama_answer.json.done | default(false) or __ollama_answer.json.embeddings is defined
      retries: 5
      delay: 2
      when: __ollama_probe_models | length > 0

    - name: Check that Ollama rejects requests without a client certificate
      ansible.builtin.uri:
        url: "{{ __ollama_url }}/api/tags"
        client_cert: null
        client_key: null
        status_code: [403]
      register: __ollama_without

    - name: List the installed models
      ansible.builtin.uri:
        url: "{{ __ollama_url }}/api/tags"
      register: __ollama_tags
  rescue:
    - name: Report the failed Ollama health check
      ansible.builtin.fail:
        msg: "{{ __ollama_sizing.msg if __ollama_sizing is failed else __ollama_failure }}"
      vars:
        __ollama_failure: >-
          Ollama on {{ inventory_hostname }}
          {{ 'accepts requests without a client certificate' if __ollama_without.status | default(-1) == 200
          else 'does not respond at ' ~ __ollama_url if __ollama_answer.status | default(-1) == -1
          else 'returns HTTP ' ~ __ollama_answer.status ~ ' for the model ' ~ __ollama_probe.body.model }}.
          Check `journalctl -u ollama -u {{ __ollama_guard }}`.

- name: Verify that Ollama uses the host's hardware
  when: not ansible_check_mode
  block:
    - name: Compare the loaded models with the GPUs and the CPU
      sutazai.platform.ollama_acceleration_info:
      register: __ollama_acceleration

    - name: Fail if a GPU is unused
      ansible.builtin.assert:
        that: ollama_allow_cpu | bool or __ollama_acceleration.unused_gpu | length == 0
        quiet: true
        fail_msg: "{{ __ollama_acceleration.unused_gpu }}"

# This loads every chat model. status.yml sets ollama_wait_seconds to 0.
- name: Verify the chat templates
  when: not ansible_check_mode and ollama_wait_seconds | int > 0
  block:
    - name: Render a prompt with a system message
      ansible.builtin.uri:
        url: "http://127.0.0.1:{{ __ollama_local_port }}/api/chat"
        method: POST
        body_format: json
        body: {model: "{{ item }}", messages: "{{ __ollama_test_messages }}", stream: false, shift: false, _debug_render_only: true, options: {num_predict: 1}}
        status_code: [200, 400]
        use_proxy: false
        timeout: "{{ ollama_answer_seconds }}"
      loop: "{{ __ollama_chat_models }}"
      register: __ollama_prompts

    # An embedding model does not support chat, and needs no template.
    - name: Fail if a prompt lacks the system message
      ansible.builtin.assert:
        that: >-
          __ollama_test_messages[0].content in item.json['_debug_info'].rendered_template | default('')
          or 'does not support chat' in item.json.error | default('')
        quiet: true
        fail_msg: >-
          The prompt of the model {{ item.item }} lacks the system message. {{ item.json.error | default('') }}
          Set its template or renderer in ollama_models (docs/run/models.md#chat-templates).
      loop: "{{ __ollama_prompts.results | default([]) }}"
      loop_control: {label: "{{ item.item }}"}

- name: Fail if a model differs between hosts
  ansible.builtin.assert:
    that: item.others | difference([item.mine]) | length == 0
    quiet: true
    fail_msg: >-
      The model {{ item.name }} on {{ inventory_hostname }} differs from the model on the other Ollama hosts, so the model's output would depend on which host
      serves the request. Run sutazai.platform.models on all hosts of the group.
  loop: "{{ __ollama_digests }}"
  loop_control: {label: "{{ item.name }}"}
  when: not ansible_check_mode
