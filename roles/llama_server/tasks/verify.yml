---
# In check mode, llama-server may not be installed yet.
- name: Verify llama-server's inference and authentication
  when: not ansible_check_mode
  module_defaults:
    ansible.builtin.uri:
      ca_path: "{{ llama_server_tls_ca_file }}"
      use_proxy: false
      timeout: "{{ [llama_server_wait_seconds | int, 30] | max }}" # status.yml sets the wait to 0
  block:
    - name: Wait until llama-server has loaded the model
      ansible.builtin.uri:
        url: "{{ __llama_server_local_url }}/health"
      register: __llama_server_health
      until: __llama_server_health.status == 200
      retries: "{{ [llama_server_wait_seconds | int // 2, 1] | max }}"
      delay: 2

    - name: Send a test chat to the model
      ansible.builtin.uri:
        url: "{{ __llama_server_url }}/v1/chat/completions"
        client_cert: "{{ llama_server_tls_cert_file }}"
        client_key: "{{ llama_server_tls_key_file }}"
        method: POST
        body_format: json
        body: {model: "{{ llama_server_model }}", messages: "{{ __llama_server_test_messages }}", max_tokens: 1}
      register: __llama_server_chat
      until: __llama_server_chat.json.usage.completion_tokens | default(0) > 0
      retries: 5
      delay: 2

    - name: Check that the proxy rejects requests without a client certificate
      ansible.builtin.uri:
        url: "{{ __llama_server_url }}/v1/models"
        status_code: [403]
      register: __llama_server_anonymous
  rescue:
    - name: Report the failed llama-server health check
      ansible.builtin.fail:
        msg: >-
          llama-server on {{ inventory_hostname }}
          {{ 'has not loaded the model ' ~ llama_server_model if __llama_server_health.status | default(-1) != 200
          else 'accepts requests without a client certificate' if __llama_server_anonymous.status | default(-1) == 200
          else 'failed a test request to ' ~ __llama_server_url ~ ': ' ~ ansible_failed_result.json.error.message | default(ansible_failed_result.msg) }}.
          Check `journalctl -u llama-server -u {{ __llama_server_guard }}`.

- name: Verify the chat template and the build
  when: not ansible_check_mode
  block:
    - name: Render a prompt with a system message
      ansible.builtin.uri:
        url: "{{ __llama_server_local_url }}/apply-template"
        method: POST
        body_format: json
        body: {messages: "{{ __llama_server_test_messages }}"}
        use_proxy: false
      register: __llama_server_prompt

    - name: Fail if the prompt lacks the system message
      ansible.builtin.assert:
        that: __llama_server_test_messages[0].content in __llama_server_prompt.json.prompt
        quiet: true
        fail_msg: >-
          The prompt of the model {{ llama_server_model }} lacks the system message. Set llama_server_chat_template_file
          (docs/run/models.md#use-llama-server).

    - name: Check whether the CPU has AVX2
      ansible.builtin.command: grep --only-matching --word-regexp --max-count=1 avx2 /proc/cpuinfo
      register: __llama_server_cpu
      changed_when: false # read-only
      failed_when: __llama_server_cpu.rc > 1 # 1 means no match

    - name: Read the CPU features of the build from the journal
      ansible.builtin.command: journalctl --unit=llama-server --grep=system_info --reverse --lines=1 --output=cat --quiet
      register: __llama_server_build
      changed_when: false # read-only
      failed_when: __llama_server_build.rc > 1 # 1 means no match

    - name: Warn if the build does not use AVX2
      ansible.builtin.debug:
        msg: >-
          WARNING: The CPU of {{ inventory_hostname }} has AVX2, but this build of llama-server does not use it and is several times slower.
          Install the release archive of llama.cpp (docs/run/models.md#builds).
      when: __llama_server_ignores_avx2
