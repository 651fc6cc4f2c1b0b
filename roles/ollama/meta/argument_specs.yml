---
argument_specs:
  main:
    short_description: Install an Ollama model server
    description:
      - >-
        Installs an Ollama model server. Workers connect to C(https://ollama.service.consul:11435) with
        their host certificate, and fail over to another host if one is busy or down.
      - Ollama has no authentication and an unbounded queue, so it listens only on C(127.0.0.1). An authenticating proxy (the C(guard) role) admits
        only platform hosts, allows only the API calls needed for inference, and limits concurrency to O(main:ollama_parallel).
      - Ollama uses an NVIDIA GPU if its driver is installed. An AMD GPU also needs O(main:ollama_rocm). Verification fails if a GPU is unused.
    options: &options
      ollama_version:
        description: Version of Ollama.
        type: str
        default: 0.24.0
      ollama_artifact_file:
        description: File name of the release archive on a mirror or in a bundle.
        type: str
        default: "ollama-linux-{{ __ollama_architecture }}.tar.zst"
      ollama_artifact_url:
        description: Download URL of the release archive.
        type: str
        default: "https://github.com/ollama/ollama/releases/download/v{{ ollama_version }}/{{ ollama_artifact_file }}"
      ollama_artifact_member:
        description: Path of the binary inside the archive.
        type: str
        default: bin/ollama
      ollama_artifact_sha256:
        description: >-
          SHA-256 checksum of the download. The role includes the checksums of the default version. If empty, the controller fetches the publisher's
          checksum over HTTPS on first use and pins it in C(platform_state_directory).
        type: str
        default: "{{ __ollama_checksums[ollama_version ~ '/' ~ ollama_artifact_file] | default('') }}"
      ollama_rocm:
        description: Whether to install Ollama's ROCm libraries, which AMD GPUs need. They are a second release archive, for amd64 only.
        type: bool
        default: false
      ollama_rocm_artifact_file:
        description: File name of the ROCm archive on a mirror or in a bundle.
        type: str
        default: ollama-linux-amd64-rocm.tar.zst
      ollama_rocm_artifact_url:
        description: Download URL of the ROCm archive.
        type: str
        default: "https://github.com/ollama/ollama/releases/download/v{{ ollama_version }}/{{ ollama_rocm_artifact_file }}"
      ollama_rocm_artifact_member:
        description: Path of the HIP backend inside the ROCm archive. The role links its directory into Ollama's installation.
        type: str
        default: lib/ollama/rocm/libggml-hip.so
      ollama_rocm_artifact_sha256:
        description: SHA-256 checksum of the ROCm archive. If empty, the controller fetches and pins the publisher's checksum.
        type: str
        default: ""
      ollama_allow_cpu:
        description: Whether the models may run on the CPU although the host has a GPU. If false, verification fails in that case.
        type: bool
        default: false
      ollama_environment:
        description: >-
          Additional environment variables of the server, such as C(OLLAMA_VULKAN) or C(HSA_OVERRIDE_GFX_VERSION). All users of the host can read
          them. Variables that the role sets are rejected.
        type: dict
        default: {}
      ollama_models:
        description: >-
          Models to install. Each model is either one GGUF file (O(ollama_models[].file)) or a set of files from a model hub
          (O(ollama_models[].files)). Hosts can have different models. Removing an entry does not delete the model from the host.
        type: list
        elements: dict
        required: true
        options:
          name:
            description: Model name that clients use in requests.
            type: str
            required: true
          file:
            description: File name of the model on a mirror or in a bundle.
            type: str
          files:
            description: >-
              Files of a model from a model hub, as an alternative to O(ollama_models[].file). Maps the path of each file on the model hub to its
              SHA-256 checksum. Must include C(config.json), C(tokenizer.json), C(tokenizer_config.json) and the C(.safetensors) files. On a mirror or
              in a bundle, prefix each file name with the model name, as in C(assistant-config.json).
            type: dict
          quantize:
            description: Quantization to apply to O(ollama_models[].files). For example, V(q8_0) halves the memory use. If empty, the weights are not quantized.
            type: str
            default: ""
          url:
            description: Download URL of the file, or base URL of the files. Used if there is no mirror and no bundle.
            type: str
            default: ""
          member:
            description: Path of the model inside the file, if the file is an archive.
            type: str
            default: ""
          sha256:
            description: SHA-256 checksum of O(ollama_models[].file).
            type: str
          parameters:
            description: Ollama model parameters, such as C(temperature) or C(stop).
            type: dict
            default: {}
          system:
            description: System prompt of the model.
            type: str
            default: ""
          template:
            description: Chat template in Go's template syntax. If empty, Ollama looks for a built-in template that matches the model.
            type: str
            default: ""
          renderer:
            description: Name of a prompt renderer that is built into Ollama, as an alternative to a template.
            type: str
            default: ""
          parser:
            description: Name of a parser for tool calls and reasoning that is built into Ollama.
            type: str
            default: ""
          check_template:
            description: Whether verification fails if the model's prompt lacks the system message. Turn it off for a model that only continues text.
            type: bool
            default: true
          aliases:
            description: Other names of the model in the platform's API.
            type: list
            elements: str
            default: []
          kind:
            description: What the platform's API offers the model for. The default is V(embedding) for C(celery_embedding_model), and V(chat) for other models.
            type: str
            choices: [chat, embedding]
          fallback:
            description: Chat model that gets the request if none of this model's hosts works.
            type: str
            default: ""
          images:
            description: Whether the platform's API accepts images for this model.
            type: bool
            default: false
      ollama_address:
        description: IP address on which Ollama listens for TLS connections.
        type: str
        default: "{{ platform_address }}"
      ollama_port:
        description: TCP port on which Ollama listens.
        type: int
        default: 11435
      ollama_client_groups:
        description: Inventory groups whose hosts may connect to Ollama. With C(applications), all Swarm hosts may too. Other hosts get HTTP 403.
        type: list
        elements: str
        default: [agents]
      ollama_parallel:
        description: >-
          Number of responses that each model generates concurrently (slots). Each slot needs memory for its own context. With V(0), the role uses the
          largest number for which all models fit into GPU memory, or into O(main:ollama_memory_percent) on a host without a GPU.
        type: int
        default: 0
      ollama_parallel_maximum:
        description: Upper limit of the number of slots if O(main:ollama_parallel) is V(0). V(0) means 16 on a host with a GPU, and 4 on other hosts.
        type: int
        default: 0
      ollama_memory_percent:
        description: >-
          Percentage of the host's memory from which the role computes the number of slots. The default is 80 on a
          dedicated host, and Ollama's share on a shared host.
        type: int
        default: "{{ 'ollama' | sutazai.platform.memory_percent(alone_percent=80) }}"
      ollama_memory_max_percent:
        description: >-
          Memory limit of the systemd unit, as a percentage of the host's memory. V(100) means no limit. The default is what the percentages of the
          host's data stores leave, but at least O(main:ollama_memory_percent).
        type: int
        default: "{{ [100 - (group_names | default([]) | sutazai.platform.stores_memory_percent), [ollama_memory_percent | int, 100] | min] | max }}"
      ollama_queue_maximum:
        description: Maximum number of queued requests. Further requests get HTTP 429 immediately, and the worker tries another host.
        type: int
        default: 100
      ollama_queue_seconds:
        description: Maximum time that a request waits in the queue, in seconds.
        type: int
        default: "{{ platform_model_deadline_seconds | default(900) | int }}"
      ollama_answer_seconds:
        description: How long Ollama may be silent during a request, in seconds. A graceful shutdown waits this long for in-flight requests.
        type: int
        default: "{{ platform_model_deadline_seconds | default(900) | int }}"
      ollama_context_length:
        description: >-
          Context window size, in tokens. The role sets the size explicitly, because Ollama's default depends on the GPU and could differ between
          hosts.
        type: int
        default: 4096
      ollama_data_directory:
        description: Directory in which models are stored.
        type: path
        default: /var/lib/ollama
      ollama_tls_ca_file:
        description: Path of the CA bundle that verifies client certificates.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      ollama_tls_cert_file:
        description: Path of the host's TLS certificate, including the chain.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      ollama_tls_key_file:
        description: Path of the private key of the TLS certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      ollama_register_service:
        description: Whether to register Ollama as a Consul service.
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      ollama_service:
        description: Consul service name.
        type: str
        default: ollama
      ollama_wait_seconds:
        description: >-
          Time to wait for Ollama to load the model and respond, in seconds.
          With V(0), as in C(sutazai.platform.status), verification skips the chat templates.
        type: int
        default: 120
  verify:
    short_description: Check that the model responds, requires a client certificate and is identical on all hosts
    description: Checks that the model responds, requires a client certificate and is identical on all hosts. Changes nothing.
    options: *options
  restart:
    short_description: Restart Ollama on this host
    description: Restarts Ollama on this host. In-flight requests finish before the restart.
    options: *options
  drain:
    short_description: Stop Ollama on this host
    description: Stops Ollama on this host. Run on one host at a time. In-flight requests finish first. The service starts again at the next boot.
    options: *options
