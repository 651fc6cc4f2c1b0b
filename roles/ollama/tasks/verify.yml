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
    - name: Send a test prompt to the model
      ansible.builtin.uri:
        url: "{{ __ollama_url }}/api/generate"
        method: POST
        body_format: json
        body: "{{ __ollama_question }}"
      register: __ollama_answer
      until: __ollama_answer.json.done | default(false)
      retries: 5
      delay: 2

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
        msg: >-
          Ollama on {{ inventory_hostname }}
          {{ 'accepts requests without a client certificate' if __ollama_without.status | default(-1) == 200
          else 'does not respond at ' ~ __ollama_url if __ollama_answer.status | default(-1) == -1
          else 'returns HTTP ' ~ __ollama_answer.status ~ ' for the model ' ~ ollama_models[0].name }}.
          Check `journalctl -u ollama -u {{ __ollama_guard }}`.

- name: Verify the chat templates
  when: not ansible_check_mode
  block:
    - name: Render a prompt with a system message
      ansible.builtin.uri:
        url: "http://127.0.0.1:{{ __ollama_local_port }}/api/chat"
        method: POST
        body_format: json
        body: {model: "{{ item }}", messages: "{{ __ollama_test_messages }}", stream: false, _debug_render_only: true, options: {num_predict: 1}}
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
          Set its template or renderer in ollama_models (docs/models.md#chat-templates).
      loop: "{{ __ollama_prompts.results }}"
      loop_control: {label: "{{ item.item }}"}

- name: Fail if a model differs between hosts
  ansible.builtin.assert:
    that: item.others | difference([item.mine]) | length == 0
    quiet: true
    fail_msg: >-
      The model {{ item.name }} on {{ inventory_hostname }} differs from the model on the other Ollama hosts, so the model's output would depend on which host
      serves the request. Run playbooks/models.yml on all hosts of the group.
  loop: "{{ __ollama_digests }}"
  loop_control: {label: "{{ item.name }}"}
  when: not ansible_check_mode
