---
argument_specs:
  main:
    short_description: Install and run Celery workers
    description:
      - Runs one systemd unit C(celery-worker@<pool>) for each pool. Each pool has its own processes and resource limits, so training never blocks
        inference. The tasks of one agent go to one partition and run in order.
      - Requires the C(runtime) role. Workers finish their running tasks before they stop.
      - The role does not restart running workers. It reports that a restart is pending. Run the C(restart) entry point on one host at a time.
    options: &options
      celery_queues:
        description: Task queues. Each queue must be declared in C(rabbitmq_topology).
        type: list
        elements: dict
        options:
          name:
            description: Name of the queue.
            type: str
            required: true
          routing_key:
            description: Routing key that binds the queue to the C(tasks) exchange.
            type: str
            required: true
          priority:
            description: Priority of the tasks in this queue, from 0 to 10.
            type: int
            required: true
      celery_routes:
        description: Mapping from task name patterns to queues. The first matching pattern is used.
        type: dict
      celery_partitions:
        description: Number of partitions (ordered queues) for agent tasks. V(0) disables partitions.
        type: int
        default: 10
      celery_partition_pattern:
        description: Name pattern of the partition queues. The placeholder is replaced by the partition number.
        type: str
        default: "ai.tasks.{partition}"
      celery_partition_priority:
        description: Priority of the tasks in partitions, from 0 to 10.
        type: int
        default: 10
      celery_partition_copies:
        description: Number of hosts that run a worker for each partition. RabbitMQ delivers to one active consumer and fails over to the next.
        type: int
        default: 2
      celery_include:
        description: Python modules that define additional Celery tasks.
        type: list
        elements: str
        default: []
      celery_time_limit_seconds:
        description: >-
          Time limit of a task, in seconds. A stream can run until shortly before C(rabbitmq_consumer_timeout_seconds). Keep the limit a few minutes below
          that timeout, because RabbitMQ then redelivers the task. If a pool has several queues, keep the limit below the timeout divided by their number.
        type: int
        default: "{{ platform_model_deadline_seconds | default(900) | int }}"
      celery_retries:
        description: Maximum number of retries for a task that fails because a dependency is unavailable.
        type: int
        default: 5
      celery_deliveries:
        description: >-
          Maximum number of times that a task is delivered if its worker process keeps crashing. Must be less than C(rabbitmq_delivery_limit), or the
          client never receives an error.
        type: int
        default: 10
      celery_longest_pause_seconds:
        description: Maximum backoff between retries, in seconds.
        type: int
        default: 60
      celery_results_memory_percent:
        description: The share of Redis' C(maxmemory) for task results, in percent. Beyond it, the oldest results are read from the history.
        type: int
        default: 40
      celery_results_tenant_memory_percent:
        description: The share of Redis' C(maxmemory) for one tenant's results, in percent.
        type: int
        default: 20
      celery_members:
        description: Hosts that run workers.
        type: list
        elements: str
        default: "{{ groups['agents'] }}"
      celery_pools:
        description: Worker pools on each host. All queues of a pool must have the same priority.
        type: list
        elements: dict
        options:
          name:
            description: Name of the pool. The systemd unit is C(celery-worker@<name>).
            type: str
            required: true
          queues:
            description: Queues that the pool consumes.
            type: list
            elements: str
          partitions:
            description: Whether the pool consumes this host's partitions instead of named queues.
            type: bool
          together:
            description: >-
              Whether a single process consumes all of this host's partitions. A single process uses much less CPU, but supports only the platform's
              built-in tasks. If false, each partition has its own unit C(celery-worker@<name>-<number>). The default is true unless C(celery_include)
              or C(memory_per_child_bytes) is set.
            type: bool
          concurrency:
            description: Number of worker processes, which is the number of concurrent tasks. With C(partitions), it must be 1, for each partition.
            type: int
          concurrency_max:
            description: >-
              Maximum concurrency that the autoscaler may set under load (see C(autoscaler_worker_rules)). The default is C(concurrency), which
              disables scaling. A partition never runs two tasks of one tenant's agent concurrently. With C(together), a worker exceeds its concurrency
              by up to half, or by 2 tasks, for tenants below their equal share. Without C(together), a partition runs only one task at a time.
            type: int
          follow_model_slots:
            description: >-
              Whether to raise C(concurrency) to this host's share of the model servers' slots, plus one. If the pool scales, C(concurrency_max)
              stays above it. Not valid with C(partitions).
            type: bool
          memory_max_bytes:
            description: Memory limit of the systemd unit, in bytes. Above the limit, the OOM killer terminates a process. V(0) means no limit.
            type: int
          memory_per_child_bytes:
            description: Memory use above which a worker process is replaced after its current task, in bytes. V(0) disables the replacement.
            type: int
          cpu_weight:
            description: Relative CPU weight of the unit under contention (systemd's C(CPUWeight)), from 1 to 10000. The normal weight is 100.
            type: int
      celery_model_slots:
        description: >-
          Total number of concurrent requests that the model servers handle, for pools with C(follow_model_slots). Set it for an external server.
          With V(0), the role reads the number from the hosts of the group C(ollama) or C(llama_server), if C(celery_inference_url) is their Consul service.
        type: int
        default: 0
      celery_model_slots_concurrency_maximum:
        description: Highest concurrency per host that C(follow_model_slots) sets. Each concurrent task is a process that needs about 64 MB.
        type: int
        default: 32
      celery_log_level:
        description: Log level of the workers. The history's writers always log warnings.
        type: str
        choices: [DEBUG, INFO, WARNING, ERROR]
        default: INFO
      celery_rabbitmq_nodes:
        description: RabbitMQ nodes, as C(host:port). Workers try the nodes in order.
        type: list
        elements: str
      celery_rabbitmq_user:
        description: RabbitMQ user name. The C(rabbitmq) role creates this user.
        type: str
        default: celery
      celery_rabbitmq_password:
        description: Password of O(celery_rabbitmq_user).
        type: str
        required: true
        no_log: true
      celery_rabbitmq_vhost:
        description: RabbitMQ virtual host.
        type: str
        default: /
      celery_dead_letters:
        description: >-
          Name of the dead-letter queue, from which an erasure removes tasks. An empty value means that there is no such queue. The default is
          C(rabbitmq_dead_letters) of the first RabbitMQ host.
        type: str
      celery_rabbitmq_server_name:
        description: TLS server name that each RabbitMQ node's certificate must contain.
        type: str
        default: rabbitmq.service.consul
      celery_redis_nodes:
        description: Redis nodes for the initial connection, as C(host:port).
        type: list
        elements: str
      celery_redis_sentinels:
        description: >-
          Redis Sentinel addresses, as C(host:port). Leave empty for Redis Cluster. Defaults to the hosts of the group C(redis) when that group uses
          C(redis_mode=sentinel).
        type: list
        elements: str
      celery_redis_master_name:
        description: Name under which the sentinels monitor the master. The default is C(redis_sentinel_master_name) of the group C(redis).
        type: str
      celery_redis_user:
        description: Redis user name.
        type: str
        default: application
      celery_redis_password:
        description: Password of O(celery_redis_user).
        type: str
        required: true
        no_log: true
      celery_inference_backend:
        description: >-
          Inference backend. V(http) calls Ollama. V(openai) calls a server with OpenAI's API, such as llama-server or vLLM. V(echo) is for tests and returns
          the prompt, marked as an echo.
        type: str
        choices: [http, openai, echo]
        required: true
      celery_inference_url:
        description: >-
          URL of the model server. If the host name resolves to several addresses, workers use all of them as a pool. The default is the Ollama
          service in Consul if the inventory has the group C(ollama), and loopback otherwise.
        type: str
        default: "{{ 'https://ollama.service.consul:11435' if groups['ollama'] | default([]) else 'http://127.0.0.1:11434' }}"
      celery_inference_api_key:
        description: Bearer token for the model server.
        type: str
        default: ""
        no_log: true
      celery_inference_ca_file:
        description: >-
          CA file on the workers' hosts that verifies the model server, such as C(/etc/ssl/certs/ca-certificates.crt) for a hosted API. If empty, workers use
          the platform's CA and present their host certificate.
        type: str
        default: ""
      celery_inference_max_tokens:
        description: Output limit of a chat, a response or a completion that sets no limit, in tokens.
        type: int
        default: 4096
      celery_inference_model:
        description: Default model for text generation. Required unless the backend is V(echo).
        type: str
        default: ""
      celery_embedding_model:
        description: Embedding model for agent memory and C(/v1/embeddings). If empty, O(celery_inference_model) is used.
        type: str
        default: ""
      celery_models:
        description: >-
          Models on your own servers or at a hosted API. Each has its own queue and workers. Set the variable for the group C(all), because other roles
          read it. An entry replaces a model of the same name in the group C(ollama) or C(llama_server).
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the model on its server.
            type: str
            required: true
          url:
            description: Base URL of the model's API. If empty, the model is on the server in O(celery_inference_url), with that server's settings.
            type: str
            default: ""
          backend:
            description: The API at the URL. V(http) is Ollama's.
            type: str
            choices: [http, openai]
            default: openai
          api_key:
            description: Bearer token for the URL.
            type: str
            no_log: true
          ca_file:
            description: Like O(celery_inference_ca_file), for the URL.
            type: str
            default: ""
          slots:
            description: Number of requests that the model's servers can process at once. With V(0), each host runs the concurrency of the pool C(inference).
            type: int
            default: 0
          fallback:
            description: Chat model that gets the request if none of this model's servers works.
            type: str
            default: ""
          kind:
            description: What the API offers the model for. The default is V(embedding) for O(celery_embedding_model), and V(chat) for other models.
            type: str
            choices: [chat, embedding]
          aliases:
            description: Other names of the model in the platform's API.
            type: list
            elements: str
            default: []
          context_length:
            description: Context length in tokens, or V(0) if it is unknown.
            type: int
            default: 0
          images:
            description: Whether the platform's API accepts images for this model.
            type: bool
            default: false
      celery_inference_timeout_seconds:
        description: How long a model server may be silent, busy or loading, in seconds.
        type: int
        default: "{{ celery_time_limit_seconds | int - 1 }}"
      celery_inference_service_seconds:
        description: Simulated latency of the V(echo) backend, in seconds.
        type: float
        default: 0
      celery_history_nodes:
        description: >-
          PgBouncer endpoints, as C(host:port), one for each PostgreSQL host. Completed tasks are written to the table C(agent_data) on the current
          leader.
        type: list
        elements: str
      celery_history_database:
        description: PostgreSQL database that contains the history table C(agent_data).
        type: str
        default: application
      celery_history_user:
        description: PostgreSQL user that writes the task history. The C(patroni) role creates this user.
        type: str
        default: history
      celery_history_password:
        description: Password of O(celery_history_user). If empty, no task history is recorded.
        type: str
        no_log: true
        default: ""
      celery_history_queue:
        description: Queue that buffers completed tasks until they are written to PostgreSQL.
        type: str
        default: history
      celery_history_writers:
        description: >-
          Number of hosts that write the task history to PostgreSQL. The first hosts in C(celery_members) are used. One writer is enough, and the
          others add redundancy.
        type: int
        default: 2
      celery_history_retention_days:
        description: Age at which recorded tasks are deleted from the history, in days. With 0, the history keeps all tasks.
        type: int
        default: 0
      celery_history_max_disk_percent:
        description: >-
          Share of the smallest disk in the group C(postgresql) above which the oldest recorded tasks are deleted. The tables' files can be half as
          large again. With 0, the size is not limited.
        type: int
        default: 0
      celery_memory_store:
        description:
          - Where agent memory is stored. New inventories set V(postgresql). With V(chroma) and no shards, agent memory is disabled.
          - V(chroma_to_postgresql) uses both stores while C(sutazai.platform.move_memory) moves the data.
        type: str
        choices: [chroma, postgresql, chroma_to_postgresql]
        default: chroma
      celery_memory_password:
        description: >-
          Password of the PostgreSQL user C(sutazai_memory), which owns the database of the same name. The C(patroni) role creates both. Required
          unless O(celery_memory_store) is V(chroma).
        type: str
        no_log: true
        default: ""
      celery_memory_nodes:
        description: PgBouncer endpoints of the memory database, as C(host:port), one for each PostgreSQL host.
        type: list
        elements: str
        default: "{{ celery_history_nodes }}"
      celery_memory_require_standby:
        description: >-
          Whether a write to the memory database is acknowledged only after a synchronous standby has it. The default is true if the group
          C(postgresql) has at least 3 hosts and C(patroni_synchronous_mode) is not V(off).
        type: bool
        default: "{{ __celery_has_spare_standby }}"
      celery_memory_abandon:
        description: >-
          Allows a change of O(celery_memory_store) after which agents no longer find their passages. The passages stay in the previous store, where
          erasures do not reach them. Set it for one run only.
        type: bool
        default: false
      celery_memory_shards:
        description: >-
          Chroma shards that store agent memory, as a mapping from shard name to URL. The default is the hosts of the group C(chroma). Ignored if
          O(celery_memory_store) is V(postgresql). Keep a shard's name when its address changes.
        type: dict
        default: "{{ __celery_memory.here }}"
      celery_memory_leaving:
        description: >-
          Chroma shards that are being removed. Workers still find collections on these shards until the collections have been moved. The default is
          the hosts of the group C(chroma_removed).
        type: dict
        default: "{{ __celery_memory.leaving }}"
      celery_memory_rule:
        description:
          - Hashing rule that assigns collections to shards. With V(rendezvous), a new shard takes an equal part of the collections, and none move
            between existing shards.
          - >-
            V(modulo) selects the shard by the MD5 hash of the collection name, modulo the number of shards. Shards are numbered in inventory order.
            Use V(modulo) if existing data is already placed this way. With V(modulo), adding a shard moves nearly all collections.
        type: str
        choices: [rendezvous, modulo]
        default: rendezvous
      celery_tracing_urls:
        description: URLs of the OpenTelemetry Collectors. Each worker process sends traces to one collector and fails over to another.
        type: list
        elements: str
        default: "{{ __celery_collectors if celery_tracing_password else [] }}"
      celery_tracing_user:
        description: User name for authentication to the OpenTelemetry Collectors.
        type: str
        default: agents
      celery_tracing_password:
        description: Password of O(celery_tracing_user). Tracing is disabled if this password and O(celery_tracing_urls) are both empty.
        type: str
        no_log: true
        default: ""
      celery_tls_enabled:
        description: Whether to connect to RabbitMQ and Redis with TLS.
        type: bool
        default: true
      celery_tls_ca_file:
        description: Path of the CA bundle that verifies the services that workers connect to.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      celery_tls_cert_file:
        description: Path of the client certificate, including the chain, that workers present to the model servers and to Chroma.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      celery_tls_key_file:
        description: Path of the private key of the TLS certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      celery_tls_group:
        description: System group with read access to the TLS directory.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      celery_wait_seconds:
        description: Time to wait for the workers to respond, in seconds.
        type: int
        default: 60
  verify:
    short_description: Check that this host's workers respond
    description: Checks that this host's workers respond. Read-only. Pings each worker through RabbitMQ.
    options: *options
  restart:
    short_description: Restart this host's workers
    description: Restarts this host's Celery workers. Each worker finishes its running tasks first. Run on one host at a time.
    options: *options
  drain:
    short_description: Stop this host's workers gracefully
    description: >-
      Stops this host's Celery workers gracefully. Each worker finishes its running tasks first. RabbitMQ redelivers tasks that have not started to
      workers on other hosts. The workers start again at the next boot.
    options: *options
  bring_memory_home:
    short_description: Rebalance agent memory across the Chroma shards
    description: >-
      Rebalances agent memory across the Chroma shards. Run on one host. Each collection that is on the wrong shard is copied to its assigned shard.
      After the copy is verified, workers switch to the copy and the original is deleted. Reads and writes continue during the move. If the run is
      interrupted, run it again.
    options: *options
  move_memory:
    short_description: Move agent memory from Chroma to PostgreSQL
    description: >-
      Moves agent memory from Chroma to PostgreSQL. Run on one host, after all workers run with O(celery_memory_store=chroma_to_postgresql). Each
      agent is copied, verified and switched, and then its collection is deleted. If the run is interrupted, run it again.
    options: *options
  rotate_check:
    short_description: Read the logins that this host's workers use, and check that the inventory names the same users
    options: *options
  rotate_redis:
    short_description: Restart this host's workers with the new Redis password
    description: Run on one host at a time, after C(rotate_check), while Redis accepts the old and the new password.
    options: *options
  rotate_postgresql:
    short_description: Give this host's workers the new PostgreSQL passwords
    description: Run after C(rotate_check). No restart is needed.
    options:
      <<: *options
      celery_rotate_keep_previous:
        description: Whether the workers also keep the old passwords, because PostgreSQL has not changed yet.
        type: bool
        required: true
  rotate_accept:
    short_description: Configure the workers with both the new and the old RabbitMQ password
    description: >-
      Configures the workers with both the new and the old RabbitMQ password. Run on all hosts before O(celery_rabbitmq_password) is applied in
      RabbitMQ. The old password is read from the host. No restart is needed.
    options: *options
  rotate:
    short_description: Remove the old RabbitMQ password from this host's workers
    description: >-
      Removes the old RabbitMQ password from this host's workers. Run on all hosts after O(celery_rabbitmq_password) has been applied in RabbitMQ.
      Verifies that the workers can authenticate. No restart is needed.
    options: *options
  retire:
    short_description: Stop this host's workers permanently
    description: >-
      Stops this host's workers permanently. Run on a host that was removed from the group C(agents). Each worker finishes its running tasks. The
      password files are deleted.
    options: {}
