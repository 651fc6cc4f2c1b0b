---
# The source of CHANGELOG.md. After a change, run `antsibull-changelog generate`.
ancestor: null
releases:
  0.4.0:
    release_date: "2027-01-04"
    changes:
      release_summary: >-
        A run stops if it would leave an application's data behind, bring back a revoked key, or change another platform's hosts.
        Before you upgrade, follow the steps for your installed release under "Upgrade notes" in ``docs/operate/upgrades.md``.
      major_changes:
        - A deployment stops before its first change if an application would leave a store or volume behind. ``abandon_data`` confirms that, and the data's last backup does not expire.
        - Hosts and the bucket record their platform's name. Another platform's run stops, and ``uninstall`` changes only hosts with that record.
      minor_changes:
        - The setting ``platform_edge_address`` puts the platform behind a provider's load balancer or a DNS name. The edge accepts the PROXY protocol.
        - Preflight names the ports and protocols that the network blocks between the hosts.
        - Applications' networks take their MTU from the hosts, and a full-size packet must pass through an overlay before the first application.
        - Kong installs on Debian 13. It passes large response headers, WebDAV's methods, slow WebSockets and unchanged query strings.
        - Kong's access log is now JSON, like Envoy's, so a request's ``X-Trace-Id`` finds its line.
        - The target ``make gate`` follows one platform from the last release to a rebuild. It replaces most suites on hosts, and the benchmarks ``failover`` and ``alerting``.
        - The make targets need Python 3.15 and use ansible-core 2.22. The collection still supports 2.19, which ``make oldest`` tests.
        - The runtime's libraries are updated. The API server now rejects an HTTP/1.1 request without exactly one ``Host`` header.
        - The lab no longer builds Consul 1.16.1 and 1.20.6. It downloads 1.20.6 from the publisher.
        - The playbook ``site`` ends with a first backup of each store.
        - Inputs have stated limits, which every playbook that changes hosts checks, and the time of preflight grows linearly with the hosts.
        - With ``migration_postgresql_copy_again``, ``migrate.release`` repairs replication after a restore or a lost slot. ``finish`` leaves only the fence on the old server.
        - Volumes may have the type ``smb3``, and a tmpfs mount may state the mode 01777.
        - Phase 1 of a migration rehearses the rollback of volumes and PostgreSQL. A rollback keeps a volume's old files.
        - The migration report names functions that rely on ``search_path``, and clients that would lose ``BYPASSRLS``.
      security_fixes:
        - The default Kong is 3.9.5, which fixes two vulnerabilities of nginx.
        - The load balancers replace or remove a client's ``X-Forwarded-Host``, ``-Path``, ``-Port``, ``-Prefix`` and ``X-Real-IP`` on every route.
        - With ansible-core 2.22, an error of ``migration_rabbitmq`` no longer shows the password of the shovels' user, and reports and exports mask the secrets that they quote.
        - The hosts and the bucket remember revoked keys. No checkout, recovery or rebuild restores one without ``platform_restore_keys``.
        - A picked commit no longer stands for the earlier commits, and a run that has lost its lock stops even if the lock is free.
        - A deployment fails while the edge gives more access than ``routes`` allows.
        - Templates, links and ``driver_opts`` no longer let an application reach paths outside ``allow.host_paths`` or ``allow.controller_paths``.
        - Preflight warns about an application's secrets that Git would store in plain text.
      bugfixes:
        - An election among the Swarm's managers no longer fails a run that changes services, nodes or networks.
        - A history row above 8 MiB keeps its consumer, model and token usage. With gRPC, a task that is too large for the queue gets ``RESOURCE_EXHAUSTED``.
        - Applications with ``build`` deploy with ansible-core 2.22.
        - Scaling or rebalancing a Redis Cluster with few failure domains no longer lets two nodes take over from each other without end.
        - The playbooks ``drain_host`` and ``rolling_reboot`` first check the other load balancers, gateways, Fabio instances and registries. Without ``platform_vip``, they could stop the last load balancer.
        - After a former leader's host returns, ``redis.service.consul`` and ``postgresql-rw.service.consul`` no longer include it for up to 2 minutes.
        - The playbook ``failover_test`` waits until Consul lists one leader. Before, it could expect two after every fault, and fail.
        - With ansible-core 2.22, the output no longer shows ``$REDACTED$`` in place of ``http``, numbers, applications' names and download URLs.
        - A reload of Patroni waits up to 2 minutes for PostgreSQL, and a boot needs none. A reload could fail a former leader's ``pg_rewind``.
        - With PyYAML 6.0.5, preflight again names a file that is nested more than 1,000 levels deep.
        - Names under ``.consul`` survive DHCP renewals and reboots, whichever program manages ``resolv.conf``.
        - The playbook ``move_memory`` no longer reports an incomplete rebalancing when an agent creates a collection meanwhile.
        - A failed release prints the output of the container that crashed, not of a later one that never started.
        - The rotation of ``consul_tokens``, and of ``all``, no longer fails on hosts with Ollama. A repeated run no longer deletes the tokens that Patroni and DNS use.
        - The rotation of ``all`` no longer gives Patroni new passwords before PostgreSQL has them, and that of ``consul_tokens`` is refused if it would.
        - A search of agent memory no longer returns outdated passages from a former PostgreSQL leader that wakes up from a freeze.
        - Restores, deployments and drains no longer fail with "update out of sequence" when Swarm has changed only the status of a node or service.
        - A deployment spreads an application's replicas if they all share a node, as they may after a host was down.
        - The playbook ``recover`` restarts Docker on the last Swarm manager. Before, that node could hang, and neither start nor stop containers.
        - A recovery that is rejected no longer stops another operator's run.
        - A backup that is dated in the future no longer counts as the newest.
        - After ``uninstall`` with kept data, applications no longer fail with "network ... exists" in the next installation.
        - A repeated ``upgrade_debian`` waits for the installation that an interrupted run began, instead of failing while apt replaces Python.
        - During a migration, a backfill no longer closes the active PostgreSQL server, and an interrupted switch opens a server only after it has caught up.
        - The owner's ``pg_dump`` works during a migration, and restores without the write fence.
        - Migrated volumes also return with rsync 3.2.7-1+deb12u6. The Redis forecast uses the current write rate.
  0.3.0:
    release_date: "2027-01-04"
    changes:
      release_summary: >-
        Commit ``09909537``. Operations check their input before the first change, and the roles support Debian's cloud images.
        Before you upgrade, follow the steps for your installed release under "Upgrade notes" in ``docs/operate/upgrades.md``.
      major_changes:
        - The defaults are Consul 1.22.7, Envoy 1.38.3 for sidecars, Ollama 0.24.0 and Kong 3.9.3. Consul cannot be downgraded.
        - With the group ``volumes`` and ``replicate_volumes``, an application's volumes and data folders survive the loss of a host.
        - Each application's databases, Redis and volumes are backed up daily, and can be restored without touching other applications.
        - Routes have host names, ACME certificates, session affinity, a browser login, a body limit and an option to keep the prefix.
        - The playbooks ``application_release``, ``application_rollback`` and ``application_exec`` work on one application.
        - All timeouts of a model request follow ``platform_model_deadline_seconds`` (900). A stream that makes progress continues beyond it.
        - The agents serve Anthropic's Messages API at ``/v1/messages``.
        - Applications' requests to Ollama go through the agents, with aliases, budgets, metrics and the stop switch.
        - Each model has its own queue, hosts and optional fallback. With ``celery_models``, a model can also have its own server.
        - Workers, agents, load balancers and the PostgreSQL leader give up their roles while only their peers can work.
        - The playbook ``failover_test`` tests the whole platform, with broken links, frozen hosts or units, and seeded schedules.
        - Playbooks that change hosts lock the platform, and reject an inventory that is older than the applied one.
        - Keys, releases and the settings of stateless components can change while a host is down. A returning or isolated host stops its edge until it is current.
        - New inventories keep their state in ``.state``, which Git shares. The playbook ``move_state`` converts an existing inventory.
        - New inventories have a history retention, and disk budgets for the history, backups, metrics and logs. Backups stop before the disk is full.
        - Hosts install security updates unattended, except those that restart a service of the platform.
        - The migration moves a Compose project's volumes with rsync, also those of Chroma and Neo4j. ``migrate.models`` copies Ollama's models.
      minor_changes:
        - The migration creates each PostgreSQL database with the old schema, locale and owners, and builds its secondary indexes after the copy.
        - The migration report checks owners, and the replication limits for all databases. A copy without progress fails with the cause.
        - Phase 1 of a migration stops the new application. An application with volumes, a graph or vectors runs on one side at a time.
        - The Redis copier's write pause copies only the changed items of large keys. An old server that is newer than the replica needs no setting.
        - With ``migration_chroma_data_file``, Chroma's write pause compares only the changed records. Empty collections and a Neo4j without nodes no longer block a migration.
        - The playbook ``migrate.release`` carries a schema change of the active PostgreSQL server to the other one.
        - The role ``patroni`` generates ``patroni_extra_locales``, and the restore of an application keeps the locale of its databases.
        - The playbook ``upgrade_debian`` upgrades all hosts from Debian 12 to 13, with PostgreSQL 17 and RabbitMQ 4.0.
        - While a host is down, ``site``, ``agents`` and ``workers`` fail before any change if a skipped store lacks a client's password or a model's queue.
        - An application's ``allow.controller_paths`` accepts relative paths, which also work in a clone.
        - The alert ``HistoryBudgetDeletesRows`` fires when the size budget deletes history before its retention period is over.
        - The playbook ``status`` lists the ``replaced-*`` directories of restores with their sizes.
        - The playbook ``uninstall`` removes the platform, and keeps the data unless ``uninstall_delete_data`` is true.
        - The playbook ``status`` shows the days until the first expiry and the first full disk.
        - The alerts ``SecurityUpdatesPending``, ``SecurityIndexStale``, ``RebootPending`` and ``DiskFullPredicted`` are new.
        - Preflight counts the memory of models, their worker pools and applications. Model servers have a memory limit.
        - Playbooks reject Debian releases that cannot work with a cluster, its data or its backups.
        - The playbook ``site`` writes ``platform_api_key_file`` only if its directory exists.
        - DNS for ``.consul``, Fabio and Patroni use another Consul server while the local agent is down or knows no leader.
        - Clients leave a hung RabbitMQ node or model server. Watchdogs restart a hung worker, RabbitMQ node or PgBouncer.
        - A tenant gets 429 beyond ``agent_limits_tasks_per_tenant`` unfinished tasks whose clients wait.
        - The alerts ``UnitStopped``, ``UnitFrozen``, ``UnitRestarted`` and ``LoadBalancerCannotTakeOver`` are new.
        - Reasoning and tool arguments are streamed in order. Tool namespaces, ``top_k``, ``min_p``, ``repetition_penalty`` and ``chat_template_kwargs`` work.
        - Ollama's health check loads no model, and a watchdog kills its hung processes. A model can be as large as the RAM and GPU memory together allow.
        - A request can have 10 MiB, which fits photos and large batches of embeddings.
        - Results take at most 40 % of Redis, and 20 % for one tenant. Older ones are read from the history.
        - While the history records nothing, the largest tenants get 429 before their results fill Redis.
        - The history stores a conversation's earlier messages once, in the table ``agent_conversations``.
        - An Ollama host without a GPU gets at most 4 slots by default. A waiting chat moves to a host that becomes free.
        - Host certificates renew themselves until the CA expires. The first run issues new ones, unless ``pki_renew_automatically`` is false.
        - An application can have several PostgreSQL databases. ``examples/durable_jobs`` runs durable jobs with DBOS and ``SUTAZAI_SLOT``.
        - New services get stable addresses where the kernels have IPVS. ``pull_policy`` and ``restart`` in ``depends_on`` apply.
        - A failed deployment prints the container's last lines and the health check's output. Unused images are deleted.
        - Preflight suggests an application's settings as one block, and reports changes of meaning and the combined demand on the hosts.
        - Preflight rejects impossible ports, percentages, durations and sizes.
        - Preflight evaluates the roles' rules, the firewall's settings and applications' Redis options before any change.
        - The playbook ``site`` gathers facts once and starts fewer modules. Health checks and off-site uploads use less CPU time.
        - Models and other large files that barely shrink are uploaded without SSH compression, unless you set ``ssh_args``.
        - With ``-e status_fail_if_unhealthy=true``, ``status`` fails on an unhealthy platform. It also shows RabbitMQ's warnings.
        - >-
          The target ``make test`` needs no root or Docker. ``make ci`` runs what CI runs, and ``make test-due`` runs the suites whose sources
          changed.
        - The roles share 12 Molecule scenarios, and ``molecule test`` has a default.
        - Preflight checks downloads, the apt sources of new hosts, a bundle's Debian releases, and ``platform_address``.
        - The collection no longer installs ``ansible.posix``, ``community.docker`` and ``community.rabbitmq``.
        - The only example inventory is ``examples/inventory``. The full lab uses its settings, and therefore needs an API key.
        - The target ``make migration-demo-large`` migrates the Compose host of ``make migration-demo``, and needs 7 hosts.
        - Messages name playbooks as users run them, such as ``sutazai.platform.backup``.
        - base - the role keeps a running time service, accepts ``base_time_servers``, and verifies the clock.
        - new_inventory - new options for SSH addresses, a bastion and a Kong pair. Three or more hosts always get monitoring.
        - swarm - ``swarm_heartbeat_seconds`` sets how long a stalled host keeps its containers.
      breaking_changes:
        - Preflight rejects more inventories, the default versions change, and some requests now get 400 or 429. The upgrade notes list each case.
      security_fixes:
        - If a role's variable was invalid, Ansible's error showed secrets such as the Consul management token. Rotate those that are in saved logs.
        - pki - a new CA key is encrypted in the PKCS8 format, which slows down guessing its passphrase. Existing keys stay as they are.
        - With Fabio 1.7.3, a double-encoded path could reach a service that the gateway had not authorized.
        - docker - the role installs ``apparmor`` where the kernel enables it. Without the package, containers ran unconfined.
        - The migration's PostgreSQL subscriptions verify the other server.
        - The migration's PostgreSQL sessions ignore a database's search path, which let its owner run a function as the superuser.
        - A node that ``scale`` removes no longer keeps the applications' store passwords and mounted files.
      bugfixes:
        - ollama - creating a model from a GGUF file no longer fails with "read-only file system" on Ollama 0.24.
        - application_proxy - during a reload, a new Redis connection no longer reaches a replica, and a still unused connection is no longer closed.
        - rabbitmq - on RabbitMQ 4, scaling changes the queues' members through the management API, which is much faster than the command line.
        - rabbitmq - the command-line tools no longer busy-wait, which made them several times slower on a busy host.
        - On Debian 12, ``rolling_reboot`` starts the drained services of a host that needs no reboot.
        - With ``any_errors_fatal``, a host that is down no longer ends ``silence``, ``test_alert`` or the first step of its own removal.
        - The playbook ``site`` waits for Swarm managers that have no leader yet. Before, it could replace their Swarm with an empty one.
        - A build deletes the intermediate stages of the previous build.
        - Kong starts again after it was killed.
        - A query that the kernel kills no longer stops Patroni.
        - A restore of Consul keeps Patroni's keys. Before, it ended the pause, and brought back an earlier leader.
        - Fabio keeps its routes while the local Consul agent restarts. Before, POST requests to applications could get 503.
        - The playbook ``site`` no longer reports a change of the node exporter after a run that restarted a service.
        - A host installs a due certificate at boot, and one failing reload script no longer stops the others.
        - RabbitMQ keeps its majority if the link between two nodes breaks. ``rabbitmq_net_tick_seconds`` is 15 without mirrored queues.
        - An idle Celery worker no longer uses a CPU core after a failed reconnection.
        - A request to Chroma is repeated if it overlaps a deletion.
        - A chat fails if an OpenAI-compatible server ignores a required tool call, instead of returning text.
        - Without ``any_errors_fatal`` in ``ansible.cfg``, ``failover_test`` injected its fault although the cluster had failed the health check.
        - Redis keeps the writes of transactions and scripts when it loads its AOF. Before, a restart of all its hosts lost the recent ones.
        - A model request is generated once. A retry joins the running request, and a busy or loading model server no longer uses up its retries.
        - A temporary failure is no longer stored under an ``Idempotency-Key``, and gets 503 instead of 502.
        - During ``scale``, the model servers and Chroma no longer reject a host in ``agents_removed`` whose workers still run.
        - Offline bundles no longer lack three exporters, and the packages that an earlier build had left in ``bundle_cache``.
        - Preflight no longer treats files such as ``host_vars/db.example.com.yml`` as examples, which rejected their secrets and templates.
        - A Consul snapshot is retried after any error except a rejected token, so an election no longer fails the backup.
        - Preflight no longer reports the applications' proxy as the holder of a store's port after that store has restarted.
        - A PostgreSQL switchover no longer times out while several backup repositories are all down, as in a recovery.
        - After a refusal, the failure summary shows the whole message, without log lines.
        - The plan of ``recover`` names Neo4j's losses, and reports a blank host that ``recover_lost_hosts`` omits.
        - A failing application or a lost volume no longer leaves new hosts without monitoring and off-site backups.
        - The playbook ``rotate_secrets`` updates the Redis exporter and the Redis copier. Playbooks reject a signing key that a running agent lacks.
        - Preflight rejects data directories that systemd hides, and the metrics stores' disk checks include the root file system.
        - The collector follows ``jaeger_port``, and ``PostgreSQLHasNoSynchronousReplica`` counts quorum standbys.
        - The role ``patroni`` compares existing data with the cluster's identifier in Consul.
        - A CA rotation updates the agents and the services that load the CA only at startup. A password rotation updates the agents and workers.
        - Applications receive paths such as ``report%231`` unchanged.
        - Files that the modules write survive a power cut.
        - Playbooks stop if the controller's CA, signing key or applications key is missing or differs from the deployed one.
        - Restores, recoveries, replacements and rotations validate their options, hosts and data first.
        - The playbook ``rebuild`` restores the data before it starts agents and applications.
        - The playbook ``recover`` recovers each application's Redis, and ``replace_host`` removes the old Swarm node.
        - The playbook ``site`` stops before a lower RabbitMQ or Redis limit deletes data.
        - The playbooks ``rebuild`` and ``recover`` restore the stores even if another role has an invalid setting or lacks a file.
        - The playbook ``rolling_restart`` works if no application uses PostgreSQL.
        - A Redis password rotation and a migration's switchover cannot run at the same time.
        - A migration's rollback stops if a replicated table is missing on the old PostgreSQL server.
        - A migration's PostgreSQL cutover and rollback no longer deadlock with clients that lock tables in another order.
        - A drain or a replacement stops if the other Sentinels of an application's Redis disagree about the master.
        - RabbitMQ's restores work with short-lived queues, operator policies, and virtual hosts that ``rabbitmqctl`` created or limited.
        - The roles ``haproxy``, ``kong`` and ``envoy_gateway`` print configuration diffs only with ``--diff``.
        - base - the role no longer overrides Redis's ``vm.overcommit_memory``.
        - consul - ``.consul`` resolves on Debian 12's cloud images, and when systemd-resolved has a global DNS server.
        - failover - process faults no longer make Patroni's watchdog reset the host.
        - haproxy - when the virtual IP address moves, waiting clients get their response or a reset. Before, they waited until their timeout.
        - neo4j - a restore no longer takes ``-e restore_replace_data=false`` for consent.
        - patroni - a promotion waits for a slow backup repository twice instead of 5 times.
        - redis - the old master accepts no writes during a Sentinel switchover. Such writes were lost.
  0.2.0:
    release_date: "2026-12-29"
    changes:
      release_summary: >-
        The collection installs and operates the whole platform on one, three or more hosts. Two releases report this version, commits ``f2d8f8c`` and
        ``b4c154f0``. Of the security fixes, ``f2d8f8c`` has only the one for tarballs.
      major_changes:
        - Agents have an OpenAI-compatible API with usage limits, erasure and memory. Models run on Ollama or llama-server.
        - Encrypted backups go to S3-compatible storage. ``rebuild`` restores a whole platform, and ``recover`` restores a lost quorum.
        - New roles provide metrics, alerts, dashboards, traces, central logs, a status page, a firewall, Chroma, Qdrant and Neo4j.
        - The playbook ``new_inventory`` writes a complete inventory, and ``site`` works from an installed collection.
        - The playbooks ``migrate.*`` move an existing platform's stores and traffic, with a rollback.
        - The variable ``applications`` runs the services of Compose files with the platform's stores.
      minor_changes:
        - Components that share a host divide its memory.
        - Each partition has backlog queues, so that one tenant's tasks do not delay another's.
        - The lab has three hosts. ``make lab SIZE=full`` creates 32, and the former migration demo is ``make migration-demo-large``.
      breaking_changes:
        - An installed collection no longer has the playbooks ``backup.<component>`` and ``restore.<component>``. The paths in a checkout are unchanged.
      security_fixes:
        - A tarball that was built from a checkout contained its inventories and their secrets.
        - An empty or null ``consumers``, ``tenants``, ``routes``, ``hosts`` or ``methods`` in ``gateway_routes`` meant "all" and is now rejected.
        - Chroma and Ollama accept only the certificates of hosts in their client groups.
        - Configuration files and key digests no longer reach journals, diffs or failure bundles.
        - Paths with an encoded slash, a control character or a dot segment get 400. They bypassed a consumer's ``routes``.
        - Task IDs and Redis keys belong to a tenant. Another tenant's ID is reported as ``pending``, like an unknown ID.
        - >-
          With consumers, agents serve only requests that the load balancers have signed, over HTTP and gRPC. Before, Fabio and the agents' ports needed
          no key, and with Kong the header ``Connection`` removed a caller's tenant restriction.
        - grafana - a new server never has the password ``admin``.
        - pki - the CA no longer signs names or extensions that a host adds to its request.
      bugfixes:
        - agent - chat fields that were ignored now take effect or get 400, and a client's mistake gets a 4xx status instead of 502.
        - chroma - a replaced shard is unavailable until it is restored. Before, it returned no passages as a success.
        - migration - each switch, rollback and finish compares both sides first. Before, new objects were lost silently.
        - neo4j - an interrupted restore no longer brings back partly deleted data.
        - prometheus - ``RequestsFail`` and ``AnswersFail`` fire at low traffic.
  0.1.0:
    release_date: "2026-11-26"
    changes:
      release_summary: >-
        The first release, commit ``8e198f0``, installs Consul, RabbitMQ, Redis, PostgreSQL, the load balancers, the gateways, Docker Swarm, agents and
        workers. It has playbooks for restarts, upgrades, scaling, backups and secret rotation, and a lab.
      breaking_changes:
        - Preflight does not treat Swarm managers as Fabio hosts. List those hosts in the group ``fabio``.
