---
argument_specs:
  main:
    short_description: Deploy the agents as a Docker Swarm service
    description:
      - >-
        Deploys the agents as a Docker Swarm service. Installs the agent image on each Swarm node, then creates the service or performs a rolling
        update. If the new agents fail, the update is rolled back and the run fails with their error messages.
      - Checks that the Swarm has enough capacity before any change. Pauses the autoscaler during an update.
      - Passwords are stored as Swarm secrets and never appear in a command line, an environment variable or a log.
      - Each agent publishes its ports on free ports of its host. The host's registrar registers the agent in Consul.
    options: &options
      agent_name:
        description: Name of the Swarm service. Use the same name in C(autoscaler_rules).
        type: str
        default: ai-agent
      agent_consul_service:
        description: Consul service name of the agents. The gRPC endpoint is registered with the suffix C(-grpc). C(registrar_services) must list both names.
        type: str
        default: ai-agent
      agent_managers:
        description: Swarm manager hosts. The first manager in the play creates the service.
        type: list
        elements: str
        default: "{{ groups['swarm_managers'] }}"
      agent_image_source:
        description: Source of the agent image. V(artifact) copies an image archive to each node. V(registry) pulls the image from a registry.
        type: str
        choices: [artifact, registry]
        default: artifact
      agent_image:
        description:
          - Name of the agent image. The default is the image that the collection builds from its own source.
          - With a registry, give the full name with a tag or digest, for example C(registry.service.consul:5000/sutazai/agent:0.1.0-46b2f3963436).
            Each run resolves the tag and pins the service to the digest.
          - With an image archive, the tag must start with the version.
        type: str
        default: "{{ ('registry.service.consul:5000/' if agent_image_source == 'registry' else '') ~ __agent_default_image }}"
      agent_image_artifact_file:
        description: >-
          File name of a custom image archive in C(platform_artifact_directory), on a mirror or in a bundle. C(make agent-image) builds such an
          archive.
        type: str
        default: "sutazai-agent-{{ (agent_image.split(':') | last).split('-') | first }}-amd64.tar"
      agent_image_artifact_sha256:
        description: SHA-256 checksum of the image archive. Required for a custom image unless C(agent_image_source=registry).
        type: str
        default: ""
      agent_image_artifact_url:
        description: Download URL of the image archive. Used if there is no mirror and no bundle.
        type: str
        default: ""
      agent_image_keep_versions:
        description: Number of image versions and archives to keep on each node, including the current version.
        type: int
        default: 2
      agent_registry_user:
        description: User name for registry authentication. An empty string means anonymous access. The default is the user of the platform's registry.
        type: str
        default: reader
      agent_registry_password:
        description: >-
          Password of O(agent_registry_user). Required if C(agent_image_source=registry) and a user is set. The Swarm stores the password for nodes
          that still need to pull the image. A new password triggers a rolling update.
        type: str
        no_log: true
        default: ""
      agent_replicas:
        description: Number of agents. With C(agent_autoscaled), this is only the initial number for a new service.
        type: int
        default: 10
      agent_autoscaled:
        description: Whether the autoscaler manages the number of agents. C(autoscaler_rules) must have an entry for O(agent_name).
        type: bool
        default: true
      agent_minimum_replicas:
        description: Minimum number of agents when autoscaling.
        type: int
        default: 3
      agent_maximum_replicas:
        description: Maximum number of agents.
        type: int
        default: 50
      agent_constraints:
        description: Swarm placement constraints of the agents.
        type: list
        elements: str
        default: [node.labels.sutazai.agents == true]
      agent_max_replicas_per_node:
        description: Maximum number of agents on one node. V(0) means no limit.
        type: int
        default: 0
      agent_limit_cpus:
        description: CPU limit of each agent, in cores.
        type: float
        default: 2
      agent_limit_memory_bytes:
        description: Memory limit of each agent, in bytes.
        type: int
        default: 4294967296
      agent_limit_processes:
        description: Maximum number of processes and threads in each agent's container. V(0) means no limit.
        type: int
        default: 512
      agent_reservation_cpus:
        description: CPU reservation of each agent, in cores.
        type: float
        default: 1
      agent_reservation_memory_bytes:
        description: Memory reservation of each agent, in bytes.
        type: int
        default: 2147483648
      agent_update_parallelism:
        description: Number of agents to update at the same time.
        type: int
        default: 2
      agent_update_delay_seconds:
        description: Delay between update batches, in seconds.
        type: float
        default: 10
      agent_update_failure_action:
        description: Action to take if agents fail during an update.
        type: str
        choices: [pause, continue, rollback]
        default: rollback
      agent_update_monitor_seconds:
        description: Time to monitor each updated agent, in seconds. If the agent fails within this time, the update has failed.
        type: float
        default: 15
      agent_update_order:
        description: >-
          Whether an update starts a new agent before it stops the old agent. V(start-first) needs spare capacity for O(agent_update_parallelism)
          agents.
        type: str
        choices: [start-first, stop-first]
        default: start-first
      agent_rollback_parallelism:
        description: Number of agents to roll back at the same time.
        type: int
        default: 2
      agent_rollback_delay_seconds:
        description: Delay between rollback batches, in seconds.
        type: float
        default: 0
      agent_rollback_order:
        description: Whether a rollback starts the replacement agent before it stops the current agent.
        type: str
        choices: [start-first, stop-first]
        default: start-first
      agent_restart_condition:
        description: Condition under which Swarm restarts an agent that has exited.
        type: str
        choices: [none, on-failure, any]
        default: any
      agent_restart_delay_seconds:
        description: Delay before an exited agent is restarted, in seconds.
        type: float
        default: 5
      agent_restart_max_attempts:
        description: >-
          Maximum number of restarts within C(agent_restart_window_seconds). V(0) means no limit. If an agent reaches the limit, Swarm does not
          replace the agent until the service is updated.
        type: int
        default: 0
      agent_restart_window_seconds:
        description: Time window in which restarts are counted, in seconds. V(0) counts all restarts. Applies only if C(agent_restart_max_attempts) is not V(0).
        type: float
        default: 120
      agent_wait_seconds:
        description: Timeout of a service update, in seconds. New agents may have to wait for the resources of agents that are still draining.
        type: int
        default: "{{ 900 + agent_drain_seconds | int }}"
      agent_verify_seconds:
        description: Time to wait until all agents are running and registered in Consul, in seconds.
        type: int
        default: 60
      agent_execution:
        description: Where tasks are executed. V(queue) sends tasks to the workers through RabbitMQ. V(local) runs tasks in the agent.
        type: str
        choices: [queue, local]
        default: queue
      agent_deadline_seconds:
        description: >-
          Time within which a model request must get its result, or a stream its next output, in seconds. Set C(platform_model_deadline_seconds) instead,
          which all layers follow.
        type: int
        default: "{{ platform_model_deadline_seconds | default(900) | int }}"
      agent_lame_duck_seconds:
        description: >-
          First phase of a graceful shutdown, in seconds. The agent fails its health check but still serves requests, so that load balancers can stop
          routing to it.
        type: int
        default: 5
      agent_drain_seconds:
        description: >-
          Second phase of a graceful shutdown, in seconds. The agent exits when its requests have finished, or after this time. The default is the
          deadline, or what fits into an C(agent_stop_grace_seconds) in the inventory.
        type: int
      agent_stop_grace_seconds:
        description: Time after which Docker kills a stopping agent, in seconds. Must exceed the sum of O(agent_lame_duck_seconds) and O(agent_drain_seconds).
        type: int
        default: "{{ agent_lame_duck_seconds | int + agent_drain_seconds | int + 10 }}"
      agent_tags:
        description: Consul service tags. Fabio creates a route for each tag that starts with C(urlprefix-).
        type: list
        elements: str
        default:
          [ai, inference, v1, urlprefix-/v1/tasks, urlprefix-/v1/agents, urlprefix-/v1/chat/, urlprefix-/v1/embeddings, urlprefix-/v1/models,
           urlprefix-/v1/memory/, urlprefix-/v1/openapi.json, urlprefix-/v1/history, urlprefix-/v1/erasures, urlprefix-/v1]
      agent_environment:
        description: Additional environment variables for the agent, as listed in C(runtime/README.md). Do not put secrets here.
        type: dict
        default: {}
      agent_models:
        description: >-
          Models that requests can name. The default lists C(celery_models) and the models of the groups C(ollama) and C(llama_server). The
          name C(default) always selects the workers' configured model.
        type: list
        elements: dict
        default: "{{ __agent_models }}"
        options:
          name:
            description: Name of the model on the model server.
            type: str
            required: true
          aliases:
            description: Other names of the model. With V(default), responses of the default model report this entry's name, and its limits apply.
            type: list
            elements: str
          kind:
            description: What the model is offered for. The default is V(chat).
            type: str
            choices: [chat, embedding]
          context_length:
            description: Context length that C(/v1/models) reports, in tokens. It is also the most that a request reserves of a token budget.
            type: int
          images:
            description: Whether requests may contain images. The default is V(false).
            type: bool
      agent_identity_mode:
        description:
          - How agents identify a request's consumer. The default is V(signed) if C(gateway_routes) has consumers, and V(none) otherwise.
          - V(signed) accepts only requests whose identity a load balancer has signed with one of C(platform_identity_keys).
          - V(gateway) trusts the unsigned header C(X-Consumer-Custom-ID) from any client that reaches Fabio or an agent.
          - V(none) serves requests without an identity, for every tenant.
        type: str
        choices: [none, signed, gateway]
        default: "{{ 'signed' if __agent_consumers else 'none' }}"
      agent_identity_path_prefixes:
        description:
          - Prefixes that are removed from a path between the load balancers and the agents. Agents accept a signature for their own path, with or without
            one of these prefixes.
          - The default has the paths of all routes with C(strip_path) in C(gateway_routes), and the C(strip=) options in O(agent_tags). If some of
            those routes lead to other services, list only the agents' prefixes.
        type: list
        elements: str
        default: "{{ __agent_stripped }}"
      agent_log_driver:
        description: Docker logging driver for the agents' output, which includes the audit log. If empty, the Docker daemon's default driver is used.
        type: str
        default: journald
      agent_log_options:
        description: Options of O(agent_log_driver).
        type: dict
        default: "{{ {'tag': 'sutazai-agent'} if agent_log_driver == 'journald' else {} }}"
      agent_max_body_bytes:
        description: Maximum size of a request body or gRPC message, in bytes. HAProxy has its own limit; see C(docs/run/workers.md#request-limits).
        type: int
        default: 10485760
      agent_max_json_values:
        description: Maximum number of JSON values in a request body.
        type: int
        default: 50000
      agent_max_json_depth:
        description: Maximum nesting depth of a request body, from 5 to 256.
        type: int
        default: 64
      agent_max_string_characters:
        description: Maximum length of each string in a request body, such as a prompt.
        type: int
        default: 1000000
      agent_max_messages:
        description: Maximum number of messages in a chat request.
        type: int
        default: 2048
      agent_max_message_parts:
        description: Maximum number of text parts in one chat message.
        type: int
        default: 256
      agent_max_stop_sequences:
        description: Maximum number of stop sequences in a chat request.
        type: int
        default: 16
      agent_max_embedding_inputs:
        description: Maximum number of texts in an embedding request.
        type: int
        default: 2048
      agent_max_passages:
        description: Maximum number of passages that one request stores, up to 200.
        type: int
        default: 200
      agent_max_search_results:
        description: Maximum value of C(limit) in a memory search and of C(recall) in a task, from 5 to 50.
        type: int
        default: 50
      agent_max_history_page_tasks:
        description: Maximum number of tasks in a page of the history.
        type: int
        default: 1000
      agent_max_history_page_bytes:
        description: Maximum uncompressed size of a page of the history, in bytes. A page has at least one task.
        type: int
        default: 4194304
      agent_limits_unfinished_per_tenant:
        description: Maximum number of one tenant's unfinished chat, embedding and memory requests, over all agents. More get 429. V(0) means no limit.
        type: int
        default: 256
      agent_limits_tasks_per_tenant:
        description: Maximum number of one tenant's unfinished tasks from C(POST /v1/tasks) and gRPC, over all agents. More get 429. V(0) means no limit.
        type: int
        default: 128
      agent_limits_count_async_tasks:
        description: >-
          Whether O(agent_limits_tasks_per_tenant) also applies to tasks whose client does not wait for the result (C(Prefer: respond-async)).
          If V(false), a tenant can queue any number of them.
        type: bool
        default: false
      agent_consumer_limits:
        description: Limits of API consumers, over all agents. A consumer without an entry has none. See C(docs/run/routes.md#limit-a-consumer).
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of a consumer in C(gateway_routes), or V(anonymous) if there are no consumers.
            type: str
            required: true
          models:
            description: Names or aliases of the models that the consumer may use. By default, it may use all.
            type: list
            elements: str
          max_concurrent_requests:
            description: Maximum number of the consumer's unfinished requests that need a model.
            type: int
          token_budget:
            description: Input and output tokens that the consumer may use in each period.
            type: int
          budget_period:
            description: Calendar period of the budget, in UTC. The default is V(day).
            type: str
            choices: [hour, day, month]
      agent_resume_seconds:
        description: >-
          How long a model continues a chat after its client has disconnected, so that the client can resume the stream. At least V(5), or V(0) to never
          cancel a chat.
        type: int
        default: 30
      agent_rabbitmq_nodes:
        description: RabbitMQ nodes, as C(address:port).
        type: list
        elements: str
        default: "{{ groups['rabbitmq'] | default([]) | map('extract', hostvars, 'platform_address') | map('regex_replace', '$', ':5671') | list }}"
      agent_rabbitmq_user:
        description: >-
          RabbitMQ user name. If the inventory sets another name than V(application), the role C(rabbitmq) creates a user that may only publish tasks,
          unless C(rabbitmq_users) lists the name.
        type: str
        default: application
      agent_rabbitmq_vhost:
        description: RabbitMQ virtual host.
        type: str
        default: /
      agent_rabbitmq_server_name:
        description: TLS server name that each RabbitMQ node's certificate must contain.
        type: str
        default: rabbitmq.service.consul
      agent_rabbitmq_password:
        description: Password of C(agent_rabbitmq_user); required with C(agent_execution=queue).
        type: str
        no_log: true
        default: ""
      agent_redis_nodes:
        description: Redis nodes for the initial connection, as C(address:port).
        type: list
        elements: str
        default: "{{ groups['redis'] | default([]) | map('extract', hostvars, 'platform_address') | map('regex_replace', '$', ':6379') | list }}"
      agent_redis_sentinels:
        description: >-
          Redis Sentinel addresses, as C(host:port). Leave empty for Redis Cluster. Defaults to the hosts of the group C(redis) when that group uses
          C(redis_mode=sentinel).
        type: list
        elements: str
        default: "{{ __agent_redis_sentinels if __agent_redis_mode == 'sentinel' else [] }}"
      agent_redis_master_name:
        description: Name under which the sentinels monitor the master. The default is C(redis_sentinel_master_name) of the group C(redis).
        type: str
        default: "{{ hostvars[__agent_redis_host].redis_sentinel_master_name | default('redis') }}"
      agent_redis_user:
        description: >-
          Redis user name. If the inventory sets another name than V(application), the role C(redis) creates a user that cannot write results, unless
          C(redis_users) lists the name.
        type: str
        default: application
      agent_redis_password:
        description: Password of C(agent_redis_user); required with C(agent_execution=queue).
        type: str
        no_log: true
        default: ""
      agent_history_nodes:
        description: PgBouncer endpoints, as C(host:port), one for each PostgreSQL host.
        type: list
        elements: str
      agent_history_database:
        description: PostgreSQL database that contains the history table C(agent_data).
        type: str
        default: application
      agent_history_user:
        description: PostgreSQL user that reads and deletes the task history. The C(patroni) role creates this user.
        type: str
        default: history_reader
      agent_history_password:
        description: Password of O(agent_history_user). If empty, the agents do not serve the task history.
        type: str
        no_log: true
        default: ""
      agent_tracing_urls:
        description: URLs of the OpenTelemetry Collectors. Each agent sends traces to one collector and fails over to another.
        type: list
        elements: str
        default: "{{ __agent_collectors if agent_tracing_password else [] }}"
      agent_tracing_user:
        description: User name for authentication to the OpenTelemetry Collectors.
        type: str
        default: agents
      agent_tracing_password:
        description: Password of C(agent_tracing_user). Tracing is disabled if this password and C(agent_tracing_urls) are both empty.
        type: str
        no_log: true
        default: ""
      agent_tls_ca_file:
        description: >-
          Path of the CA bundle on the managers. Agents use the bundle to verify the services that they connect to. A changed bundle triggers a
          rolling update.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      agent_registered:
        description: Whether the agents are registered in Consul. If true, C(verify) compares the running agents with the Consul catalog.
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      agent_consul_management_token:
        description: Consul management token.
        type: str
        no_log: true
  verify:
    short_description: Check that all agents are running and registered in Consul
    description: Checks that all agents are running and registered in Consul. Read-only. Queries the Swarm and Consul.
    options: *options
  export:
    short_description: Export the settings of the running agent service
    description: Exports the settings of the running agent service as role variables, in the fact C(agent_export). Changes nothing.
    options: *options
  usage:
    short_description: Show the token budgets, or stop or resume a consumer or a model
    description: Runs C(sutazai-usage) on the first reachable worker host. The playbook C(usage) explains the arguments.
    options: *options
  rotate_check:
    short_description: Check that a rotation would deploy no unrelated change to the agents
    options:
      <<: *options
      agent_rotate_stores: &agent_rotate_stores
        description: The stores whose passwords are rotated. The agents keep their other passwords. Set by C(sutazai.platform.rotate_secrets).
        type: list
        elements: str
        choices: [rabbitmq, redis, postgresql]
        required: true
  rotate:
    short_description: Give the agents the current CA bundle and passwords in a rolling update
    description: Keeps the running image. Run C(rotate_check) first, in the same playbook.
    options:
      <<: *options
      agent_rotate_stores: *agent_rotate_stores
      agent_rotate_keep_previous:
        description: Whether the agents also keep the old passwords of RabbitMQ and PostgreSQL, because those stores have not changed yet.
        type: bool
        required: true
