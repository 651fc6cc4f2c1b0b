---
release_summary: >-
  The collection now installs and operates the whole platform, from the load balancers to the model servers, on one, three or more hosts.
major_changes:
  - >-
    The defaults are Consul 1.22.7, Envoy 1.38.3 for sidecars, and Ollama 0.24.0. ``site`` upgrades to them unless the inventory sets the versions, and Consul
    cannot be downgraded; see ``docs/start/offline.md``.
  - >-
    ``new_inventory`` writes a complete inventory with generated secrets. ``site`` works from an installed collection, builds the runtime and the agent
    image, and ends with a test request.
  - New roles for the request path - HAProxy, keepalived, Kong, Envoy, Fabio, Docker Swarm, an image registry, agents, workers, an autoscaler and Ollama.
  - New roles for data - pgBackRest with point-in-time recovery, Redis with Sentinel, Chroma, Qdrant and Neo4j.
  - New roles for monitoring - Prometheus, Alertmanager, the node exporter, VictoriaMetrics, Grafana, Jaeger and the OpenTelemetry Collector.
  - New roles ``victorialogs`` and ``log_shipper`` collect the logs of all hosts and containers in the group ``logs``.
  - Each monitoring host serves a status page and the alert runbook, and probes the API. Older inventories need ``prometheus_probe_key``.
  - New playbooks for rolling restarts, upgrades and reboots, scaling, backup and restore, secret rotation, host replacement and failover tests.
  - The playbooks in ``playbooks/migrate/`` move PostgreSQL, Redis, RabbitMQ and traffic from an existing platform, with a rollback.
  - The new role ``firewall`` generates default-deny nftables rules from the inventory. New inventories enable it; existing ones set ``firewall_enabled``.
  - POST ``/v1/erasures`` removes the texts of a tenant, an agent or a task from Redis, the history, the agents' memory and the dead letters.
  - The variable ``applications`` runs the services of Compose files in the Swarm, with the platform's stores under their usual names.
  - Agent memory can be stored in PostgreSQL with pgvector, which new inventories do. ``move_memory`` moves it from Chroma while agents read and write.
  - With ``platform_backup_bucket``, encrypted backups go to S3-compatible storage. ``restore_drill`` tests them, and ``rebuild`` restores a whole platform.
  - The playbook ``recover`` restores clusters that have lost their quorum for good. It prints what is lost and needs a confirmation.
minor_changes:
  - >-
    Preflight checks the apt sources of new hosts.
  - >-
    new_inventory - new options for SSH addresses, a bastion and a Kong pair. Three or more hosts always get monitoring, and ``site`` prints the status page's
    address. ``alertmanager_receivers`` is optional.
  - >-
    kong - the default is Kong's 3.9.3 package for Debian 12 on x86_64. If you use your own 3.9.1 package, set ``kong_version``.
  - >-
    preflight - checks that each needed download is available, and that ``platform_address`` is on an interface of the host.
  - >-
    ollama, otel_collector, victorialogs - the roles include the checksums of their default versions. Your own build under the publisher's file name needs
    ``<role>_artifact_sha256``.
  - >-
    rabbitmq - ``site`` stops before it gives a new or lower limit to a queue that holds messages, unless ``rabbitmq_accept_message_loss`` names the queue.
  - >-
    base - the role keeps a running time service, accepts ``base_time_servers``, and fails if the clock is not synchronized.
  - prometheus - new alerts for the error budget, a missing agent, keepalived, unreachable stores, dead letters, stalled queues, file systems and clocks.
  - prometheus - new alerts for failures of Prometheus, Alertmanager and service discovery. The Watchdog stops while notifications fail.
  - prometheus - new alerts for latency, the certificate that clients get, backups, PostgreSQL's statistics, PgBouncer and logs. Alerts have ``runbook_url``.
  - The playbooks ``test_alert`` and ``silence`` are new. With monitoring, PostgreSQL gets the user ``sutazai_metrics``.
  - haproxy - every response has the header ``X-Trace-Id``.
  - neo4j - two Community hosts run a primary and a standby with fenced automatic failover.
  - autoscaler - agents are rebalanced after a host returns, unless ``autoscaler_rebalance`` is false. The alert ``SwarmServiceInOneFailureDomain`` is new.
  - failover - new faults ``stop_all_hosts``, ``stop_failure_domain`` and ``fill_disk``.
  - celery - ``celery_history_retention_days`` deletes old tasks from the history. It is off by default.
  - migration - ``report.yml`` lists each object of the old platform as moved, left behind or blocking, and changes nothing.
  - migration - ``release.yml`` adds new tables, columns and queues. ``force_rollback.yml`` rolls back while the new platform is down.
  - migration - a Docker Compose project moves to an application with its stores. Neo4j, Chroma, Qdrant, and several databases and virtual hosts also move.
  - migration - the alert ``MigrationReplicationStalled`` covers both directions. ``migration_only`` and ``migration_name`` are new.
  - The target ``make migration-demo`` migrates a Docker Compose host to the three-host lab. The former demo is ``make migration-demo-large``.
  - agent - ``agent_consumer_limits`` sets token budgets, concurrency limits and model lists. The playbook ``usage`` stops a consumer or a model.
  - agent - a chat is cancelled ``agent_resume_seconds`` after its client has left. Results and metrics report the tokens of each consumer and model.
  - celery - the pool ``inference`` follows the model servers' slots. Add ``follow_model_slots`` to your own ``celery_pools`` for the same effect.
  - celery - workers send a conversation to the host that has its prefix cached, and continue a stream whose worker or model server has failed.
  - haproxy, envoy_gateway, kong - errors have OpenAI's ``error`` object, and a client's disconnect reaches the agent.
  - llama_server - a new role runs llama.cpp's llama-server with one GGUF model behind mutual TLS.
  - ollama - ``ollama_parallel`` defaults to 0, which sizes parallel requests from memory. Set it to 1 for the previous behavior.
  - ollama - verification fails if a GPU is unused, unless ``ollama_allow_cpu`` is set. ``ollama_rocm`` and ``ollama_environment`` are new.
  - redis - the agents' user can access ``usage:*`` and ``task:*:client``. If ``redis_users`` defines that user, add the rules from ``docs/run/workers.md``.
  - agent - the OpenAI-compatible API has tools, structured output, reasoning, images, several models, ``/v1/responses`` and ``/v1/completions``.
  - celery - the backend ``openai`` uses llama-server, vLLM or a hosted API. Chats without a limit end after ``celery_inference_max_tokens``.
  - haproxy - ``haproxy_cors_origins`` lets web pages call the API.
  - swarm_service - new options for networks, mounts, jobs, the working directory, capabilities and generic resources.
  - >-
    swarm_service - a boolean in ``environment`` becomes ``true`` or ``false``, and null is omitted.
    Such values in ``agent_environment`` cause one rolling update.
  - rabbitmq_objects - the new option ``on_node`` lets the module change a virtual host's default queue type on RabbitMQ 3.10.
  - firewall - during a failover of the virtual IP address, clients wait for the new load balancer instead of being refused.
  - firewall - VRRP is open only if the platform has a virtual IP address.
  - registrar - containers can have a TCP check and their own check interval.
  - Agents and load balancers write an audit line for each request.
  - Each partition has backlog queues, so that one tenant's tasks do not delay another's. Tasks are ordered by tenant and agent.
  - agent - every request has stated limits (``docs/run/workers.md#request-limits``), and agents can have their own restricted RabbitMQ and Redis users.
  - rabbitmq - ``dead-letters`` has a size limit and an expiry. Read "Upgrade notes" in ``docs/operate/upgrades.md`` before you run ``site``.
  - The history keeps the rows of tenants without a partition in ``agent_data_overflow``.
  - pki - the hosts of the group ``agents`` get a new certificate once, which names that group.
  - Checksums of third-party downloads are optional. The controller pins the publisher's checksum on first use.
  - >-
    ``make lab`` installs the platform on three hosts. ``make lab SIZE=full`` creates the 32-host lab. An existing lab keeps its size and its Consul version.
  - >-
    The manual, task names, error messages, alert summaries and dashboard titles are reworded. Update scripts that match their text or use
    ``--start-at-task``. Variable names, alert names and status codes are unchanged.
  - >-
    Playbooks that are only imported moved to ``playbooks/parts/``, which is private. The documented playbooks and Python modules keep their paths. Keep
    ``group_vars`` in the inventory, because a copy in ``playbooks/`` doesn't reach every role.
  - The autoscaler and the Redis copier print their metrics as floats. Metric names and labels are unchanged.
  - The new make targets ``lab-env``, ``lab-kill`` and ``lab-start`` support the tutorial, and ``make site`` builds the manual.
  - The first ``site`` run after the upgrade does a rolling restart of Docker, of keepalived, and of Redis in Sentinel mode.
  - consul - adding or removing a server restarts no other Consul agent. An upgrade from 0.1.0 restarts each Consul agent once.
  - >-
    Components that share a host now divide its memory, so ``site`` lowers the default memory limits of Redis, RabbitMQ, PostgreSQL, Chroma, Qdrant and Neo4j
    on such hosts. Read ``docs/start/planning.md`` first if they hold much data.
  - agent - agents also run on Swarm managers that are in the group ``agents``.
  - redis - with Sentinel, the health check of ``redis.service.consul`` is the service ``redis-role``, and its timeout is 0.8 s instead of 2 s.
  - swarm - ``swarm_restart_drain`` is true by default if another host runs agents.
  - runtime - workers process the echo backend's tasks like any other task. Throughput results from its former shortcut are withdrawn.
breaking_changes:
  - >-
    In an installed collection, use ``sutazai.platform.backup -e backup_component=redis`` instead of ``sutazai.platform.backup.redis``, and likewise for
    ``restore`` and the other components. The paths in a checkout are unchanged.
  - Preflight no longer treats Swarm managers as Fabio hosts. List those hosts in the group ``fabio``.
security_fixes:
  - >-
    With Fabio 1.7.3, a double-encoded path could reach a service that the gateway had not authorized. Your own load balancers must reject such paths; see
    ``docs/lookup/gateway.md``.
  - >-
    docker - the role installs ``apparmor`` where the kernel enables it. Without the package, containers ran unconfined. Rebuild offline bundles.
  - >-
    With consumers, agents serve only requests whose identity the load balancers have signed, over HTTP and gRPC. Before, Fabio and the agents' ports needed
    no key, and with Kong the header ``Connection`` removed a caller's tenant restriction. Programs that call agents directly must sign their requests.
  - >-
    An empty or null ``consumers``, ``tenants``, ``routes``, ``hosts`` or ``methods`` in ``gateway_routes`` meant "all" and is now rejected. Omit the key to
    get its default.
  - Paths with an encoded slash, a control character or a dot segment get 400. They bypassed a consumer's ``routes``.
  - >-
    Task IDs and Redis keys belong to a tenant. Another tenant's ID is reported as ``pending``, like an unknown ID. Programs that read an agent's task from
    Redis must call ``task_answer(task_id, tenant)``. Stored results stay readable.
  - Chroma and Ollama accept only the certificates of hosts in ``chroma_client_groups`` and ``ollama_client_groups``, by default ``agents``.
  - pki - the CA no longer signs names or extensions that a host adds to its request.
  - >-
    Configuration files and key digests no longer reach journals, diffs or failure bundles. Existing journals can still contain digests, so rotate the API
    keys and the tracing and monitoring passwords if others can read the journals.
  - A tarball that was built from a checkout contained its inventories and their secrets. Inventories, vaults and keys are no longer included.
bugfixes:
  - >-
    restore - A damaged PostgreSQL base backup, or a Redis backup that does not fit ``maxmemory``, is rejected before anything stops.
  - >-
    redis, application_redis - ``site`` stops before it lowers ``maxmemory`` below the data in use, unless ``redis_accept_low_maxmemory`` or
    ``application_redis_accept_low_maxmemory`` is set.
  - >-
    patroni - A promotion waits for a slow backup repository twice instead of 5 times.
  - >-
    ``/etc/hosts``, the sysctl files and the Erlang cookie are flushed to the disk. ``90-sutazai.conf`` now holds only the entries of ``base_sysctl``.
  - >-
    Playbooks stop if ``platform_identity_keys`` or ``platform_applications_key`` lacks the deployed key. ``pki_replace_keys`` allows the replacement.
  - >-
    ``rotate_secrets`` gives the agents and workers their new Redis, RabbitMQ and PostgreSQL passwords before the old ones stop working.
  - >-
    Applications receive paths such as ``report%231`` unchanged. Other routes to Fabio return 400 for such paths.
  - >-
    Playbooks stop before any change if the controller's CA, ``identity.keys`` or ``applications.key`` is missing or differs from the hosts' key.
  - >-
    Every restore, recovery, replacement and rotation validates its options, hosts and data first. A PostgreSQL restore across a WAL gap needs
    ``restore_accept_data_loss``.
  - >-
    ``rebuild`` restores the data before it starts agents and applications, and lists what it did not restore.
  - >-
    A CA rotation updates the agents and the services that load the CA only at startup. After a rotation with an earlier release, run ``agents`` and
    ``rolling_restart``.
  - >-
    ``recover`` recovers each application's Redis. ``replace_host`` removes the old Swarm node.
  - >-
    consul - ``.consul`` resolves on Debian 12's cloud images, and when systemd-resolved has a global DNS server.
  - >-
    redis - a Sentinel switchover keeps writes paused until its result is known. Before, the old master could accept writes that were then lost.
  - >-
    neo4j - a backup sets Consul's maintenance mode, so ``ServiceFails`` reports an outage 3 minutes earlier. A restore no longer takes ``-e
    restore_replace_data=false`` for consent.
  - >-
    New inventories download SmolLM2 from revision ``12fd25f77366fa6b3b4b768ec3050bf629380bac``. Put it into an existing ``group_vars/ollama.yml``.
  - >-
    base - the role no longer overrides Redis's ``vm.overcommit_memory``.
  - >-
    failover - process faults no longer make Patroni's watchdog reset the host.
  - >-
    The modules flush the files that they write, so the files survive a power cut.
  - redis - a slow planned failover with Sentinel no longer lets the old master accept a write between two pauses.
  - prometheus - ``RequestsFail`` and ``AnswersFail`` fire at low traffic and at every scrape interval. ``CertificateExpires`` continues after the expiry.
  - prometheus - a failed scrape alone no longer counts as a lost leader, and a dead agent no longer hides ``ServiceFails`` on its host.
  - prometheus - ``RabbitMQStopsPublishers`` fires with both alarms, and ``NobodyWorks`` ignores Celery's delay queues.
  - prometheus - the role creates ``prometheus_data_directory``. Preflight compares the credentials for VictoriaMetrics.
  - exporter - file systems below ``/mnt`` and ``/media`` are monitored.
  - alertmanager - preflight refuses unknown integrations, and a rejected configuration is reported with amtool's reason.
  - haproxy, guard - failed requests are logged.
  - otel_collector - a full queue no longer gives the other destinations duplicate spans.
  - grafana - a new server never has the password ``admin``, downloads no plugins, and restarts after a certificate renewal.
  - grafana, victoriametrics - a changed inventory leaves no duplicate dashboards.
  - prometheus - on Debian 13, an alert's ``generatorURL`` opens its query in the classic web UI.
  - grafana - values with ``#`` or ``;`` are quoted. Preflight refuses nested values, and a version that the download URL does not name.
  - jaeger - the health check uses the stable API, which Jaeger 2.21 still has.
  - celery - a worker that stops responding after a broker failure is restarted, and each connection has its own control queue.
  - agent - ``GET /v1/tasks/{id}`` returns 503 instead of ``pending`` if Redis has no result and the history is unavailable.
  - qdrant - restarts wait for replicas, lost members can be replaced, and the password and the CA rotate without splitting the cluster.
  - neo4j - the HTTP API returns ``https`` URLs, an interrupted backup starts the server again, and a restore is not limited by the size of ``/run``.
  - neo4j - an interrupted restore no longer brings back partly deleted data.
  - chroma - a replaced shard is unavailable until it is restored or ``chroma_accept_data_loss`` is set. Before, it returned no passages as a success.
  - chroma - a backup succeeds while agents delete passages, a restore verifies the backup first, and ``chroma_cached_indexes`` limits the index cache.
  - rabbitmq - a restore accepts a backup that was taken while clients had exclusive queues.
  - swarm - a host joins through a working manager. Before, the join failed if the inventory's first manager was down or had not joined yet.
  - pgbackrest - a replaced repository host waits for the archive lock when it creates the stanza.
  - The health checks of Swarm, agents, workers, applications, keepalived and the autoscaler retry transient errors until their deadline.
  - >-
    migration - each switch, rollback and finish takes a new inventory of both sides, tests its write fence, and compares before it deletes. Before, new
    objects were lost silently. A migration that is in progress can now report blockers, each with its remedy.
  - migration - the PostgreSQL fence covers tables with any name and superuser clients. Sequences, materialized views and database settings are checked.
  - migration - RabbitMQ queues keep their effective policy. Non-durable queues, delayed retries and reply queues are moved or reported as blockers.
  - migration - the Redis copier detects evictions and unlisted databases, copies the expiry of hash fields, and needs a write fence on the new side.
  - migration - ``finish.yml`` runs all checks before it retires a server, and a rollback restores the previous DNS records.
  - agent - embeddings from uncased BERT models on Ollama are correct for accented and non-Latin text. Store such passages again (``docs/run/workers.md``).
  - agent - a memory passage that exceeds the embedding model's context length gets 422. Before, only its beginning was searchable.
  - agent - ``/v1/embeddings`` no longer fails for long input on Ollama, and a task is retried if the model's runner crashes.
  - ollama - embeddings have their own queue, and an embedding model can be first in ``ollama_models``.
  - ollama - a model can have a ``template``, and verification fails if a chat model's prompt lacks the system message, which was dropped silently.
  - >-
    agent - chat fields that were ignored, such as ``response_format`` and ``logprobs``, now take effect or get 400. Text parts are joined with a newline.
    A stream of such a request cannot resume across the upgrade.
  - agent - responses name the model instead of ``default``, and a stream that fails before its first output gets the error's status.
  - envoy_gateway - the new service key ``chunked_requests`` keeps an overloaded Fabio from truncating a streamed response.
  - fabio - after a reboot, Fabio no longer routes to old instances while the host's Consul server replays its log.
  - swarm - draining a node no longer leaves a surplus agent behind, which stopped ``site`` with "4 of 3 tasks are running".
  - agent - a client's mistake, such as a prompt that is too long, gets a 4xx status instead of 502. It is not retried and leaves no dead letter.
  - agent - history pages are limited by their uncompressed size.
  - drift, export - no longer report Redis's metrics user and the bindings of Celery's delayed delivery as differences.
  - runtime - with Redis Cluster, a result key of the wrong type no longer stalls all partitions of a worker.
  - pgbouncer - clients with ``target_session_attrs=read-write`` accept a new leader after its promotion.
  - pgbackrest - with two repository hosts, verification no longer times out when both test WAL archiving at the same moment.
  - pgbackrest - a manual backup waits for a running backup instead of failing.
  - preflight - rejects inventory sources that Ansible cannot parse, port conflicts, overlapping Docker address pools and insufficient memory.
  - base - cloud-init no longer overwrites ``/etc/hosts``, and the platform's services ignore proxy variables in systemd's environment.
  - consul - a rolling restart waits for a host's health checks before it restarts the next agent, so a service is not out of the catalog on several hosts.
