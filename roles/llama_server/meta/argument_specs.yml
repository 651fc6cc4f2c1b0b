---
argument_specs:
  main:
    short_description: Install llama.cpp's llama-server with one GGUF model
    description:
      - >-
        Installs llama-server, which serves one GGUF model through OpenAI's API. All hosts of the group serve the same model. Workers connect to
        C(https://llama-server.service.consul:11437/v1) with their host certificate.
      - >-
        llama-server listens only on C(127.0.0.1). An authenticating proxy (the C(guard) role) admits only platform hosts, allows only the API calls
        that workers need, and queues the requests that exceed O(main:llama_server_slots).
    options: &options
      llama_server_version:
        description: Release tag of llama.cpp.
        type: str
        default: b9222
      llama_server_artifact_file:
        description: File name of the release archive on a mirror or in a bundle.
        type: str
        default: "llama-{{ llama_server_version }}-bin-ubuntu-{{ __llama_server_architecture }}.tar.gz"
      llama_server_artifact_url:
        description: Download URL of the release archive.
        type: str
        default: "https://github.com/ggml-org/llama.cpp/releases/download/{{ llama_server_version }}/{{ llama_server_artifact_file }}"
      llama_server_artifact_member:
        description: Path of the binary inside the archive. The role extracts the whole archive, including the shared libraries.
        type: str
        default: "llama-{{ llama_server_version }}/llama-server"
      llama_server_artifact_sha256:
        description: SHA-256 checksum of the release archive. The release page shows it next to the file.
        type: str
        required: true
      llama_server_model:
        description: Model name that clients use in requests.
        type: str
        required: true
      llama_server_model_artifact_url:
        description: Download URL of the GGUF file. Used if there is no mirror and no bundle.
        type: str
        default: ""
      llama_server_model_artifact_file:
        description: File name of the GGUF file on a mirror, in a bundle or in C(platform_artifact_directory).
        type: str
        default: "{{ llama_server_model_artifact_url | split('?') | first | basename }}"
      llama_server_model_artifact_sha256:
        description: SHA-256 checksum of the GGUF file.
        type: str
        required: true
      llama_server_chat_template_file:
        description: Path on the controller of a Jinja chat template. If empty, llama-server uses the template in the GGUF file.
        type: str
        default: ""
      llama_server_slots:
        description: Number of requests that llama-server processes in one batch. Each slot needs memory for its own context.
        type: int
        default: 4
      llama_server_context_length:
        description: Context window of each slot, in tokens.
        type: int
        default: 4096
      llama_server_threads:
        description: Number of CPU threads. With V(0), llama-server selects the number.
        type: int
        default: 0
      llama_server_prompt_cache_mb:
        description: Memory for the cached prompts of conversations that are not in a slot, in MiB. V(0) disables this cache.
        type: int
        default: 1024
      llama_server_memory_max_percent:
        description: >-
          Memory limit of the systemd unit, as a percentage of the host's memory. V(100) means no limit. The default is what the percentages of the
          host's data stores leave.
        type: int
        default: "{{ [100 - (group_names | default([]) | sutazai.platform.stores_memory_percent), 1] | max }}"
      llama_server_extra_arguments:
        description: More command-line arguments for llama-server, one word in each item.
        type: list
        elements: str
        default: []
      llama_server_address:
        description: IP address on which the authenticating proxy listens for TLS connections.
        type: str
        default: "{{ platform_address }}"
      llama_server_port:
        description: TCP port on which the authenticating proxy listens.
        type: int
        default: 11437
      llama_server_client_groups:
        description: Inventory groups whose hosts may connect. Other hosts get HTTP 403.
        type: list
        elements: str
        default: [agents]
      llama_server_queue_maximum:
        description: Maximum number of queued requests. Further requests get HTTP 429 immediately, and the worker tries another host.
        type: int
        default: 100
      llama_server_queue_seconds:
        description: Maximum time that a request waits in the queue, in seconds.
        type: int
        default: "{{ platform_model_deadline_seconds | default(900) | int }}"
      llama_server_response_seconds:
        description: How long llama-server may be silent during a request, in seconds. A graceful shutdown waits this long for in-flight requests.
        type: int
        default: "{{ platform_model_deadline_seconds | default(900) | int }}"
      llama_server_tls_ca_file:
        description: Path of the CA bundle that verifies client certificates.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      llama_server_tls_cert_file:
        description: Path of the host's TLS certificate, including the chain.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      llama_server_tls_key_file:
        description: Path of the private key of the TLS certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      llama_server_register_service:
        description: Whether to register the Consul service C(llama-server).
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      llama_server_wait_seconds:
        description: Time to wait for llama-server to load the model, in seconds.
        type: int
        default: 120
  verify:
    short_description: Check the chat API, the chat template and authentication
    description: >-
      Checks that the model completes a chat, that its prompt contains the system message, and that a request without a client certificate is
      rejected. Warns if the CPU has AVX2 and the build does not use it. Changes nothing.
    options: *options
  restart:
    short_description: Restart llama-server on this host
    description: Restarts llama-server on this host. In-flight requests finish before the restart.
    options: *options
  drain:
    short_description: Stop llama-server on this host
    description: Stops llama-server on this host. Run on one host at a time. In-flight requests finish first. The service starts again at the next boot.
    options: *options
