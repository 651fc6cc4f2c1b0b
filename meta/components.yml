---
# The platform's components and their roles. Register a new role here; "Add a role" in CONTRIBUTING.md lists the other steps.
# Preflight, the firewall, certificates, status, drift detection, restarts, upgrades, drains, backups, secret rotation, `make lab-status` and
# the failure bundle read this file through plugins/module_utils/common/components.py.
#
# Playbooks find a role's operations by its task files: backup.yml runs every role that has tasks/backup.yml,
# drift.yml every role that has tasks/export.yml, and so on. Operations that loop over roles use the order of this file.
#
# Keys of a component:
#   name               identifier, as in -e rolling_restart_component=redis and in the report of status.yml
#   title              display name
#   groups             inventory groups whose hosts run the roles. The component is deployed if the first group has hosts
#   speaks             how status.yml runs the first role's verify: on `each` host, or on `one` host for the whole cluster (this needs a play
#                      in playbooks/parts/status/). Without this key, the component has no row in the report
#   alone              true if the hosts can be restarted one at a time in any order. Other components need plays in playbooks/parts/restart/
#   operated_as        another component's name, if rolling restarts and upgrades handle this one as part of that component
#   certificate_names  each becomes <name>.service.consul in the certificates of the first group's hosts. Certificate rotation verifies these roles
#   chosen_by          variable that selects which one of the roles a host runs. The default is the first role
#   connect            client address, printed by `make lab-status`
#   credentials        user and secret name, printed by `make lab-status`
#   operations         required: how the component takes part in each operation, as `{method: explanation}`. tests/quality/test_operations.py
#                      compares each method with the task files and playbooks
#     backup, restore  `playbook`: a role has the task file. `none`: there is no data to save. `excluded`: there is data, but no playbook saves it
#     recovery         `plan`: recover.yml restores the quorum. `reported`: its plan names the lost data. `site`: the installation is enough
#     rotation         `tasks`: a role has tasks/rotate*.yml. `shared`: only through loads_ca or tasks/register.yml. `none`: it takes no part
#     replacement      `checked`: replace_host.yml first verifies the other members. `site`: the installation is enough
#   roles              role names, each with the keys below
#
# Keys of a role:
#   groups             groups that run the role, if they differ from the component's
#   only_with          the role runs only if this group has hosts
#   only_if, or_if     variables. A host runs the role only if one of them is set and not empty
#   memory_mb          minimum memory, as a number or per group
#   memory_share       for a role that sizes itself from the host's memory (docs/start/planning.md). `setting`: its variable, in percent. `alone_percent`:
#                      the default on a dedicated host. `weight_mb`: its weight on a shared host. `overhead`: real use divided by the setting.
#                      `amount_is_limit`: memory_set_by is a cgroup limit, which includes the overhead
#   auxiliary          true if a store that shares its host only with this role keeps the memory of a dedicated host
#   memory_set_by      variables, ending in _bytes or _mb, whose sum sets the role's memory as an absolute amount
#   cpus               CPUs that agents may not reserve
#   ports              entries for preflight, the firewall and docs/ports.md, with these keys:
#     ports            numbers, ranges, variables, a variable plus an offset, or `variable[].key` for a list of dictionaries
#     held_by          processes that may listen on the ports. Preflight checks only the entries that have this key
#     group, where     limit the entry to one group, or to hosts whose variables have these values
#     sources          who may connect: inventory groups, `agent_containers`, or `ssh_sources`, `edge_clients`, `data_clients` and `operators`,
#                      which are the firewall's variables, or a variable of the role that ends in _groups. Without this key, only the host itself may connect.
#                      `application_hosts` stands for the Swarm hosts, if the variable `applications` is not empty
#     protocols        tcp (the default), udp, or vrrp and esp, which have no ports
#     published        true for a container's ports, which Docker publishes on random ports of the host
#     purpose          a few words for the manual
#     tls, auth        true or the variable that enables TLS, and what a client must present. A missing key means none
#   units              systemd units. The failure bundle collects their journals. For an `alone` component, the start time of the first unit
#                      decides whether a rolling restart is still pending
#   logs, packages     log files and package versions that the failure bundle collects
#   ask                diagnostic commands that the failure bundle runs
#   metrics            Prometheus jobs that the end-to-end tests expect on each host of the role (for agents, wherever Swarm runs them)
#   metrics_in         the group whose hosts have these jobs, if not all hosts do
#   token_at_start     the daemon reads its Consul token only at startup, so token rotation restarts it
#   checked_by_https   Consul's health check uses HTTPS, so the Consul agent must trust the CA
#   loads_ca           required if the role uses the CA bundle: how a changed bundle takes effect. `itself`: the program reads the file again.
#                      `script`: a script in reload.d. `restart`: a CA rotation runs tasks/restart.yml if the first unit is older than the
#                      bundle. `tasks`: the role's own rotation tasks
#   drain_steps        entry points that take the role out of service, each with its position on the host. The default is {drain: 50}.
#                      Request entry points come first. The Consul agent is last, so that it reports the other services as stopped
#   after_reboot       entry point that returns the role to service after a reboot and verifies it. The default is verify
#   backup_as          value of backup_component and restore_component for a role that has its own plays in playbooks/parts/backup/ and
#                      playbooks/parts/restore/. Other roles are selected by their name
components:
  - name: hosts
    title: Hosts
    groups: [all]
    operations:
      <<: &stateless
        backup: {none: It stores no data of its own}
        restore: {none: site creates its files}
        recovery: {site: It has no quorum}
        replacement: {site: The new machine needs nothing from the old one}
      rotation: {tasks: New host certificates and a new CA}
    roles:
      base: {memory_mb: 128, units: [systemd-timesyncd, chrony, systemd-sysctl, sutazai-host-report]}
      pki: {units: [sutazai-pki-reload, sutazai-pki-renew, sutazai-pki-boot]}

  - name: firewall
    title: Firewall
    groups: [all]
    speaks: each
    operations:
      <<: *stateless
      rotation: {none: It holds no secret and no CA}
    roles:
      firewall:
        only_if: firewall_enabled
        ports: [{ports: [firewall_ssh_ports], purpose: SSH, sources: [ssh_sources], auth: SSH login}]
        units: [sutazai-firewall, sutazai-firewall-rollback]
        packages: [nftables]
        ask: [nft list table inet sutazai_firewall]

  - name: consul
    title: Consul
    groups: [consul_servers]
    speaks: one
    certificate_names: [consul]
    connect: "https://{address}:8501"
    credentials: token platform_consul_management_token
    operations:
      backup: {playbook: A snapshot}
      restore: {playbook: From a snapshot}
      recovery: {plan: The survivors become the Raft peer set}
      rotation: {tasks: Tokens and the gossip key. HTTPS checks load the CA only at startup}
      replacement: {checked: The old member is removed first}
    roles:
      consul:
        loads_ca: restart
        groups: [consul_servers, all]
        memory_mb: {all: 64, consul_servers: 256}
        cpus: 0.1
        ports:
          - {held_by: [consul], ports: [8301], protocols: [tcp, udp], purpose: gossip, sources: [all], auth: gossip key}
          - {held_by: [consul], ports: [8500, 8502, 8600]}
          - {held_by: [python3], ports: [8601]}
          - {held_by: [consul], ports: [8501], purpose: API, sources: [all, operators], tls: true, auth: token (before Consul 1.17 none for the catalogue)}
          - {held_by: [consul], ports: [8503], purpose: gRPC, sources: [all], tls: true, auth: token}
          - {held_by: [consul], ports: [8300], group: consul_servers, purpose: RPC, sources: [all], tls: true, auth: host certificate}
          - {ports: [8600], protocols: [tcp, udp], group: consul_servers, purpose: DNS, sources: [all]}
          - {held_by: [consul], ports: [8302], group: consul_servers}
        units: [consul, consul-dns, consul-dns-failover, consul-dns-resolver, consul-dns-scope, consul-snapshot, systemd-resolved, dnsmasq, unbound]
        metrics: [consul]
        packages: ["consul*"]
        drain_steps: {drain: 90}
        ask:
          - curl -sS --max-time 3 http://127.0.0.1:8500/v1/status/leader
          - curl -sS --max-time 3 http://127.0.0.1:8500/v1/status/peers

  - name: rabbitmq
    title: RabbitMQ
    groups: [rabbitmq]
    speaks: one
    certificate_names: [rabbitmq]
    connect: rabbitmq.service.consul:5671
    credentials: admin, rabbitmq_admin_password
    operations:
      backup: {playbook: The definitions without the messages}
      restore: {playbook: The definitions are imported}
      recovery: {plan: Quorum queues shrink to a survivor. RabbitMQ 3 starts empty}
      rotation: {tasks: Passwords but not the Erlang cookie}
      replacement: {checked: The new node rejoins}
    roles:
      rabbitmq:
        loads_ca: script
        memory_mb: 512
        memory_share: {setting: rabbitmq_memory_high_watermark_percent, alone_percent: 60, weight_mb: 512, overhead: 1.25, amount_is_limit: true}
        memory_set_by: [rabbitmq_memory_limit_bytes]
        cpus: 0.2
        ports:
          - {held_by: &erlang [beam.smp, rabbitmq-server, erl_child_setup], ports: [rabbitmq_port],
             purpose: AMQP, sources: [all, data_clients, agent_containers], tls: true, auth: password}
          - {held_by: *erlang, ports: [rabbitmq_plain_port],
             purpose: AMQP, sources: [all, data_clients], auth: password}
          - {held_by: *erlang, ports: [25672],
             purpose: cluster traffic, sources: [rabbitmq], tls: rabbitmq_distribution_tls, auth: Erlang cookie}
          - {held_by: *erlang, ports: [rabbitmq_management_port],
             purpose: management, sources: [all, data_clients, operators], tls: true, auth: password}
          - {held_by: *erlang, ports: [rabbitmq_prometheus_port], purpose: metrics, sources: [monitoring], tls: true}
          - {held_by: [epmd, systemd], ports: [4369], purpose: node discovery, sources: [rabbitmq]}
          - {ports: [35672-35682], purpose: command line tools, sources: [rabbitmq], tls: rabbitmq_distribution_tls, auth: Erlang cookie}
        units: [rabbitmq-server, epmd, rabbitmq-backup, rabbitmq-rejoin]
        metrics: [rabbitmq, queues]
        logs: ["/var/log/rabbitmq/*.log"]
        packages: [rabbitmq-server, erlang-base]
        drain_steps: {drain: 80}
        ask: [rabbitmq-diagnostics -q --timeout 6 cluster_status]

  - name: redis
    title: Redis
    groups: [redis]
    speaks: one
    certificate_names: [redis, redis-sentinel]
    connect: redis.service.consul:6379
    credentials: admin, redis_admin_password
    operations:
      backup: {playbook: A snapshot of each shard}
      restore: {playbook: From the snapshots}
      recovery: {plan: The most advanced replica is promoted}
      rotation: {tasks: Passwords}
      replacement: {checked: The new node becomes a replica}
    roles:
      redis:
        loads_ca: script
        memory_mb: 256
        memory_share: {setting: redis_memory_percent, alone_percent: 60, weight_mb: 512, overhead: 1.25}
        memory_set_by: [redis_maxmemory_bytes]
        cpus: 0.1
        ports:
          - {held_by: [redis-server, redis-check-aof], ports: [redis_port],
             purpose: data, sources: [all, data_clients, agent_containers], tls: true, auth: password}
          - {held_by: [redis-server, redis-check-aof], ports: [redis_port + 10000], where: {redis_mode: cluster},
             purpose: cluster bus, sources: [redis], tls: true, auth: host certificate}
          - {held_by: [redis-server, redis-sentinel], ports: [redis_sentinel_port], where: {redis_mode: sentinel},
             purpose: Sentinel, sources: [all, data_clients, agent_containers], tls: true, auth: password}
          - {held_by: [python3, systemd], ports: [redis_role_port], where: {redis_mode: sentinel}}
          - {ports: [9121], purpose: metrics, sources: [monitoring], tls: true}
        units: [redis-server, redis-sentinel, redis-role, redis-backup]
        metrics: [redis]
        logs: ["/var/log/redis/*.log"]
        packages: ["redis*"]
        drain_steps: {drain: 70}

  - name: postgresql
    title: PostgreSQL
    groups: [postgresql]
    speaks: one
    certificate_names: [postgresql, postgresql-rw, postgresql-ro]
    connect: postgresql-rw.service.consul:6432
    credentials: postgres, patroni_superuser_password
    operations:
      backup: {playbook: All databases and the WAL}
      restore: {playbook: The whole cluster to a point in time}
      recovery: {plan: The most advanced member is promoted}
      rotation: {tasks: Passwords and Patroni's token}
      replacement: {checked: The new member becomes a replica}
    roles:
      patroni:
        loads_ca: script
        memory_mb: 512
        memory_share: {setting: patroni_memory_percent, alone_percent: 100, weight_mb: 512}
        memory_set_by: [patroni_memory_bytes]
        cpus: 0.2
        ports:
          # The migration playbooks run on a Consul server.
          - {held_by: [postgres], ports: [patroni_postgresql_port],
             purpose: PostgreSQL, sources: [postgresql, backup, consul_servers, data_clients, application_hosts], tls: true, auth: password}
          - {held_by: [patroni], ports: [patroni_rest_port],
             purpose: API and metrics, sources: [postgresql, backup, consul_servers, monitoring], tls: true, auth: none for reading}
          - {held_by: [haproxy], ports: [patroni_consul_proxy_port]}
        units: [patroni, "postgresql@*", patroni-partitions, sutazai-guard-patroni-consul]
        metrics: [postgresql]
        logs: ["/var/log/postgresql/*.log", "/var/log/patroni/*.log"]
        packages: [patroni, "postgresql-1*"]
        drain_steps: {step_down: 60, drain: 66} # the switchover happens while PgBouncer still runs
        ask: ["curl -sSk --max-time 3 https://127.0.0.1:8008/cluster"]
      pgbouncer:
        loads_ca: script
        memory_mb: 32
        ports:
          - {held_by: [pgbouncer], ports: [pgbouncer_port], purpose: PostgreSQL, sources: [all, data_clients, agent_containers], tls: true, auth: password}
        units: [pgbouncer, pgbouncer-watchdog]
        logs: [/var/log/postgresql/pgbouncer.log]
        packages: [pgbouncer]
        drain_steps: {drain: 63}
      pgbackrest:
        loads_ca: script
        groups: [backup, postgresql]
        only_with: backup
        memory_mb: 64
        ports:
          - {held_by: [pgbackrest], ports: [pgbackrest_port], purpose: backups, sources: [postgresql, backup], tls: true, auth: host certificate}
        units: [pgbackrest, "pgbackrest-backup@*", pgbackrest-gap]
        logs: ["/var/log/pgbackrest/*.log"]
        packages: [pgbackrest]
        backup_as: postgresql

  - name: gateways
    title: Gateways
    groups: [gateways]
    speaks: each
    certificate_names: [gateway]
    chosen_by: gateway_engine
    connect: gateway.service.consul:8443
    operations:
      <<: *stateless
      rotation: {shared: Kong reloads the CA. Envoy restarts}
    roles:
      kong:
        loads_ca: script
        memory_mb: 1024
        cpus: 0.1
        ports:
          - {held_by: [nginx], ports: [kong_port], purpose: requests, sources: [load_balancers], tls: true, auth: key digest}
          - {held_by: [nginx], ports: [kong_status_port], purpose: health and metrics, sources: [load_balancers, gateways, monitoring]}
        units: [kong]
        metrics: [gateway]
        packages: ["kong*"]
        drain_steps: {drain: 18}
      envoy_gateway:
        loads_ca: restart
        memory_mb: 256
        cpus: 0.1
        ports:
          - {held_by: [envoy-gateway], ports: [envoy_gateway_port], purpose: requests, sources: [load_balancers], tls: true, auth: key digest}
          - {held_by: [envoy-gateway], ports: [envoy_gateway_status_port], purpose: health and metrics, sources: [load_balancers, gateways, monitoring]}
          - {held_by: [envoy-gateway], ports: [envoy_gateway_admin_port]}
        units: [envoy-gateway]
        drain_steps: {drain: 18}
        metrics: [gateway]

  - name: fabio
    title: Fabio
    groups: [fabio]
    speaks: each
    certificate_names: [fabio]
    connect: fabio.service.consul:9999
    operations:
      <<: *stateless
      rotation: {tasks: It restarts with a new token}
    roles:
      fabio:
        loads_ca: script
        memory_mb: 64
        ports:
          - {held_by: [fabio], ports: [fabio_port],
             purpose: requests, sources: [gateways, fabio, application_hosts], tls: true, auth: none (the agent checks the signed identity)}
          - {held_by: [fabio], ports: [fabio_ui_port]}
          - {held_by: [haproxy], ports: [fabio_consul_port, fabio_relay_port]}
        units: [fabio, sutazai-guard-fabio-consul]
        drain_steps: {drain: 20}
        token_at_start: true
        checked_by_https: true

  - name: load_balancers
    title: Load balancers
    groups: [load_balancers]
    speaks: each
    certificate_names: [edge]
    connect: edge.service.consul:443
    operations:
      <<: *stateless
      rotation: {tasks: HAProxy reloads the certificates. ACME renewal gets a new Consul token}
    roles:
      haproxy:
        loads_ca: script
        memory_mb: 128
        ports:
          - {held_by: [haproxy], ports: [haproxy_port], purpose: the API, sources: [all, edge_clients], tls: true, auth: API key or JWT}
          - {held_by: [haproxy], ports: [haproxy_redirect_port], purpose: redirect to HTTPS, sources: [all, edge_clients]}
          - {held_by: [haproxy], ports: [haproxy_status_port], purpose: statistics and metrics, sources: [load_balancers, monitoring, operators]}
          - {held_by: [haproxy], ports: [haproxy_health_port], purpose: health check with platform_edge_address, sources: [edge_clients]}
          - {held_by: [haproxy], ports: [haproxy_peers_port], purpose: rate limit counters, sources: [load_balancers], tls: true, auth: host certificate}
          - {ports: ["haproxy_tcp_frontends[].port"], purpose: forwarded TCP connections, sources: [all, edge_clients]}
        units: [haproxy, sutazai-acme]
        metrics: [edge]
        packages: [haproxy]
        drain_steps: {drain: 15}

  - name: virtual_address
    title: Virtual IP
    operated_as: load_balancers
    groups: [load_balancers]
    speaks: one
    operations:
      <<: *stateless
      rotation: {none: It uses no token and no CA}
    roles:
      keepalived:
        only_if: platform_vip
        or_if: keepalived_virtual_address
        memory_mb: 16
        ports: [{protocols: [vrrp], purpose: election, sources: [load_balancers]}]
        units: [keepalived]
        packages: [keepalived]
        drain_steps: {drain: 10}

  - name: mesh
    title: Mesh
    groups: [mesh]
    speaks: each
    operations:
      <<: *stateless
      rotation: {tasks: The sidecars restart with new tokens. Their certificates are from Consul's own CA}
    roles:
      envoy:
        ports: [{ports: ["__envoy_sidecars[].sidecar_port"], purpose: one for each sidecar, sources: [mesh], tls: true, auth: mesh certificate}]
        units: ["envoy@*"]
        token_at_start: true
        drain_steps: {drain: 25}

  - name: registry
    title: Registry
    groups: [registry]
    alone: true
    speaks: each
    certificate_names: [registry]
    connect: registry.service.consul:5000
    credentials: reader, registry_password
    operations:
      backup: {excluded: Images can be built or pushed again}
      restore: {excluded: Push your own images again}
      recovery: {reported: The images are lost with the last registry}
      rotation: {shared: A script loads the certificate}
      replacement: {site: The inventory's images are published again}
    roles:
      registry:
        loads_ca: script
        memory_mb: 128
        ports:
          - {held_by: [docker-registry], ports: [registry_port], purpose: images, sources: [swarm_managers, agents, registry], tls: true, auth: password}
          - {held_by: [docker-registry], ports: [registry_publish_port]}
        units: [docker-registry, sutazai-registry-publish]
        packages: [docker-registry, skopeo]
        checked_by_https: true

  - name: swarm
    title: Swarm
    groups: [swarm_managers, agents]
    speaks: one
    operations:
      backup: {none: The inventory describes the services}
      restore: {none: site creates the services}
      recovery: {plan: A surviving manager forces a new cluster}
      rotation: {shared: Docker's registry trust is a link to the CA bundle. The Swarm has its own CA}
      replacement: {checked: The old node is removed first}
    roles:
      swarm:
        memory_mb: 64
        ports:
          - {ports: [swarm_data_port], protocols: [udp], purpose: overlay networks, sources: [swarm_managers, agents]}
          - {protocols: [esp], purpose: encrypted overlay networks, sources: [swarm_managers, agents], auth: IPsec key}
        units: [docker]
        ask: [docker node ls]
        drain_steps: {drain: 40}
        after_reboot: undrain
      docker:
        loads_ca: itself
        memory_mb: 256
        cpus: 0.1
        ports:
          - {held_by: [dockerd], ports: [7946], protocols: [tcp, udp], purpose: Swarm gossip, sources: [swarm_managers, agents], auth: gossip key}
          - {held_by: [dockerd], ports: [2377], group: swarm_managers,
             purpose: Swarm control, sources: [swarm_managers, agents], tls: true, auth: Swarm certificate}
        units: [docker, containerd, sutazai-container-dns, consul-dns, consul-dns-scope]
        packages: ["docker*", "containerd*"]

  # The Python package that the workers, the Swarm hosts, Flower and the Redis copier run from.
  - name: runtime
    title: Runtime package
    groups: [swarm_managers, agents, flower, redis_copier]
    operations:
      <<: *stateless
      rotation: {none: It holds no secret and no CA}
    roles:
      runtime: {}

  - name: agents
    title: AI agents
    groups: [swarm_managers, agents]
    speaks: each
    connect: ai-agent.service.consul
    operations:
      <<: *stateless
      rotation: {tasks: Rolling updates deliver the CA bundle and the stores' passwords}
    roles:
      agent:
        loads_ca: tasks
        memory_mb: 256
        ports:
          - {ports: [8080], published: true, purpose: HTTP and metrics, sources: [fabio, monitoring], auth: signed identity (none for metrics)}
          - {ports: [9090], published: true, purpose: gRPC, sources: [data_clients], auth: signed identity}
        units: [docker]
        metrics: [ai-agent]
        ask: [docker service ls]
      registrar: {units: [sutazai-registrar], drain_steps: {drain: 45}}

  - name: application_redis
    title: Applications' Redis
    groups: [application_redis]
    alone: true
    speaks: each
    operations:
      backup: {none: The role application_backups saves the data}
      restore: {none: The role application_backups restores the data}
      recovery: {plan: Each application's most advanced replica is promoted}
      rotation: {shared: A script loads the certificates. The passwords are not rotated}
      replacement: {checked: The new servers become replicas}
    roles:
      application_redis:
        loads_ca: script
        only_if: applications
        ports:
          - {ports: [16400-16527], purpose: one Redis for each application, sources: [application_redis, application_hosts, redis_copier],
             tls: true, auth: host certificate and password}
          - {ports: [26400-26527], purpose: Sentinel, sources: [application_redis], tls: true, auth: host certificate and password}
        units: [application-redis, "application-redis@*", "application-redis-sentinel@*", "sutazai-application-redis-backup@*",
                "sutazai-application-redis-check@*"]
        packages: ["redis*"]
        drain_steps: {drain: 70}

  - name: glusterfs
    title: Replicated volumes
    groups: [volumes, swarm_managers, agents]
    alone: true
    speaks: each
    operations:
      backup: {none: Each application's backup has its volumes}
      restore: {none: The volumes return with their application}
      recovery: {reported: One surviving copy fills the new hosts}
      rotation: {shared: Each new connection reads the certificates}
      replacement: {site: The other two hosts fill the new copy}
    roles:
      glusterfs:
        loads_ca: itself
        only_with: volumes
        memory_mb: {volumes: 256}
        ports:
          - {held_by: [glusterfsd], ports: [24011], group: volumes,
             purpose: replicated volumes, sources: [volumes, swarm_managers, agents], tls: true, auth: host certificate}
        units: [sutazai-volumes-brick, sutazai-volumes-heal, sutazai-volumes, sutazai-volumes-metrics]
        packages: ["glusterfs*"]
        ask: [sutazai-volumes health]
        after_reboot: health
        drain_steps: {drain: 55}

  - name: application_network
    title: Applications' networks
    groups: [swarm_managers, agents]
    speaks: each
    operations:
      <<: *stateless
      rotation: {none: It holds no secret and no CA}
    roles:
      application_network:
        only_if: applications
        # The role's own table opens these ports, so the entry lists none for the firewall.
        ports: [{published: true, purpose: requests and metrics, sources: [fabio, monitoring]}]
        units: [sutazai-application-network, docker]
        packages: [nftables]
        ask: [nft list table inet sutazai_applications, docker network ls]

  - name: application_proxy
    title: Applications' store proxy
    groups: [swarm_managers, agents]
    speaks: each
    operations:
      <<: *stateless
      rotation: {shared: HAProxy reloads the certificates}
    roles:
      application_proxy:
        loads_ca: script
        only_if: applications
        ports: [{held_by: [haproxy], ports: [application_proxy_status_port]}]
        units: [sutazai-guard-applications]
        drain_steps: {drain: 46}

  - name: application_postgresql
    title: Applications' PgBouncer
    groups: [swarm_managers, agents]
    alone: true
    speaks: each
    operations:
      recovery: {site: It has no quorum}
      replacement: {site: The new machine needs nothing from the old one}
      backup: {none: The databases are in PostgreSQL's backup}
      restore: {none: The databases return with PostgreSQL}
      rotation: {shared: PgBouncer reloads the CA. The passwords are not rotated}
    roles:
      application_postgresql:
        loads_ca: script
        only_if: applications
        units: ["sutazai-application-postgresql@*", pgbouncer]
        packages: [pgbouncer]

  - name: applications
    title: Applications
    groups: [swarm_managers, agents]
    speaks: each
    operations:
      backup: {none: The role application_backups saves the data}
      restore: {none: The role application_backups restores the data}
      recovery: {reported: Local volumes are lost with their host}
      rotation: {shared: Only builds and uploads read the CA. Containers use the proxies and have no copy}
      replacement: {site: The host's local volumes are lost}
    roles:
      applications:
        loads_ca: itself
        only_if: applications

  - name: application_backups
    title: Applications' backups
    groups: [backup]
    speaks: each
    operations:
      backup: {playbook: "Each application's databases, Redis and volumes"}
      restore: {playbook: One application at a time}
      recovery: {reported: Each host has a complete repository}
      rotation: {shared: Each connection reads the certificates}
      replacement: {site: The new repository starts empty}
    roles:
      application_backups:
        auxiliary: true
        loads_ca: itself
        groups: [backup, swarm_managers, agents, postgresql, application_redis]
        only_if: applications
        only_with: backup
        ports:
          - {held_by: [python3], group: backup, ports: [application_backups_port], purpose: backups of applications,
             sources: [backup, application_hosts, postgresql, application_redis], tls: true, auth: host certificate and password}
        units: [sutazai-application-backups, sutazai-application-backups-scheduled, sutazai-application-backups-expire]
        packages: [restic]
        backup_as: applications

  - name: models
    title: Models
    groups: [ollama]
    alone: true
    speaks: each
    certificate_names: [ollama]
    connect: "https://ollama.service.consul:11435"
    credentials: host certificate
    operations:
      <<: *stateless
      rotation: {shared: Its proxy reloads the certificates}
    roles:
      ollama:
        loads_ca: script
        memory_mb: 1024
        cpus: 0.5
        ports:
          - {held_by: [haproxy], ports: [ollama_port],
             purpose: models, sources: [ollama_client_groups, application_hosts, monitoring], tls: true, auth: host certificate}
        units: [ollama, ollama-watchdog, sutazai-guard-ollama]
        metrics: [ollama]

  - name: llama_server
    title: llama-server
    groups: [llama_server]
    alone: true
    speaks: each
    certificate_names: [llama-server]
    connect: "https://llama-server.service.consul:11437/v1"
    credentials: host certificate
    operations:
      <<: *stateless
      rotation: {shared: Its proxy reloads the certificates}
    roles:
      llama_server:
        loads_ca: script
        memory_mb: 1024
        cpus: 0.5
        ports:
          - {held_by: [haproxy], ports: [llama_server_port],
             purpose: models, sources: [llama_server_client_groups, monitoring], tls: true, auth: host certificate}
          - {held_by: [llama-server], ports: [11436]}
        units: [llama-server, sutazai-guard-llama-server]
        metrics: [llama-server]

  - name: memory
    title: Agents' memory
    groups: [chroma]
    alone: true
    speaks: each
    certificate_names: [chroma]
    connect: "https://{address}:8020"
    credentials: host certificate
    operations:
      backup: {playbook: Each host's collections}
      restore: {playbook: From a backup of the host}
      recovery: {reported: Collections are lost with their host}
      rotation: {shared: Its proxy reloads the certificates}
      replacement: {site: The collections need a restore}
    roles:
      chroma:
        loads_ca: script
        memory_mb: 512
        memory_share: {setting: chroma_memory_max_percent, alone_percent: 80, weight_mb: 768}
        cpus: 0.1
        ports:
          - {held_by: [haproxy], ports: [chroma_port], purpose: memory, sources: [chroma_client_groups, monitoring], tls: true, auth: host certificate}
        units: [chroma, sutazai-guard-chroma, chroma-backup]
        metrics: [chroma]

  - name: qdrant
    title: Qdrant
    groups: [qdrant]
    alone: true
    speaks: each
    certificate_names: [qdrant]
    connect: "https://qdrant.service.consul:6333"
    credentials: api-key, qdrant_password
    operations:
      backup: {excluded: Use Qdrant's snapshot API}
      restore: {excluded: Use Qdrant's snapshot API}
      recovery: {reported: Lost peers are replaced. A lost majority stops the playbook before any change}
      rotation: {tasks: It restarts with new certificates. site rotates the password}
      replacement: {site: The role checks the shards and replaces the old peer}
    roles:
      qdrant:
        loads_ca: tasks
        memory_mb: 512
        memory_share: {setting: qdrant_memory_max_percent, alone_percent: 80, weight_mb: 768}
        cpus: 0.1
        ports:
          - {held_by: [qdrant], ports: [qdrant_port, qdrant_grpc_port], purpose: HTTP and gRPC, sources: [all, data_clients], tls: true, auth: API key}
          - {held_by: [qdrant], ports: [qdrant_cluster_port], purpose: cluster traffic, sources: [qdrant], tls: true, auth: host certificate}
        units: [qdrant]
        checked_by_https: true

  - name: neo4j
    title: Graph database
    groups: [neo4j]
    alone: true
    speaks: each
    certificate_names: [neo4j]
    connect: "bolt://neo4j.service.consul:7687 (TLS)"
    credentials: neo4j, neo4j_password
    operations:
      backup: {playbook: All databases}
      restore: {playbook: Not for an Enterprise cluster}
      recovery: {reported: The databases are lost with the last host}
      rotation: {tasks: Cluster members restart with new certificates. site rotates the password}
      replacement: {site: A standby copies the primary. A single server needs a restore}
    roles:
      neo4j:
        loads_ca: tasks
        memory_mb: 1024
        memory_share: {alone_percent: 50, weight_mb: 1024, overhead: 1.25}
        memory_set_by: [neo4j_heap_mb, neo4j_cache_mb]
        cpus: 0.2
        ports:
          - {held_by: [haproxy], ports: [neo4j_port, neo4j_https_port],
             purpose: Bolt and HTTP, sources: [all, data_clients, operators], tls: true, auth: password}
          - {ports: [neo4j_standby_port], where: {neo4j_edition: community},
             purpose: log shipping and metrics of a standby, sources: [neo4j, monitoring], tls: true, auth: host certificate}
          - {held_by: [java], ports: [6000, 7000, 7688], where: {neo4j_edition: enterprise},
             purpose: cluster traffic, sources: [neo4j], tls: true, auth: host certificate}
          - {held_by: [java], ports: [6362], where: {neo4j_edition: enterprise}}
        units: [neo4j, sutazai-guard-neo4j, neo4j-backup, neo4j-standby-check]

  - name: workers
    title: Workers
    groups: [agents]
    speaks: each
    operations:
      <<: *stateless
      rotation: {tasks: The stores' passwords. A new Redis password restarts the workers}
    roles:
      celery: {loads_ca: itself, memory_mb: 256, cpus: 0.1, units: ["celery-worker@*"], drain_steps: {drain: 30}}

  - name: autoscaler
    title: Autoscaler
    groups: [swarm_managers, agents]
    speaks: each
    operations:
      <<: *stateless
      rotation: {tasks: Its token and RabbitMQ's password}
    roles:
      autoscaler:
        loads_ca: itself
        ports:
          - {held_by: [python3, sutazai-autoscaler], ports: [autoscaler_port], group: swarm_managers,
             purpose: metrics, sources: [monitoring], tls: true, auth: host certificate}
        units: [sutazai-autoscaler, sutazai-autoscaler-report]
        metrics: [autoscaler]
        metrics_in: swarm_managers
        drain_steps: {drain: 35}

  - name: redis_copier
    title: Redis copier
    groups: [redis_copier]
    alone: true
    speaks: each
    operations:
      <<: *stateless
      rotation: {tasks: A new Redis password restarts it. Each new connection reads the CA}
    roles:
      redis_copier:
        loads_ca: itself
        memory_mb: 256
        ports: [{held_by: [python3, sutazai-redis-copier], ports: [redis_copier_metrics_port]}]
        units: [sutazai-redis-copier, sutazai-redis-replica]
        packages: [redis-tools]

  - name: flower
    title: Flower
    groups: [flower]
    alone: true
    speaks: each
    certificate_names: [flower]
    connect: "https://flower.service.consul:5555"
    credentials: operator, flower_password
    operations:
      <<: *stateless
      rotation: {tasks: RabbitMQ's password}
    roles:
      flower:
        loads_ca: script
        memory_mb: 128
        ports:
          - {held_by: [python3, celery], ports: [flower_port], purpose: web interface, sources: [monitoring, operators], tls: true, auth: password}
        units: [flower]
        metrics: [flower]
        checked_by_https: true

  - name: monitoring
    title: Monitoring
    groups: [monitoring]
    alone: true
    speaks: each
    certificate_names: [prometheus, alertmanager]
    connect: "https://{address}:9090/user/"
    credentials: operator, prometheus_password
    operations:
      <<: &telemetry
        backup: {excluded: Each host of the group has its own copy}
        restore: {excluded: There is no backup}
        recovery: {reported: A copy is lost with its host}
        replacement: {site: The new machine starts without history}
      rotation: {shared: Alertmanager restarts because its cluster connections load the CA only at startup}
    roles:
      prometheus:
        loads_ca: itself
        memory_mb: 512
        cpus: 0.1
        ports:
          - {held_by: [prometheus], ports: [prometheus_port], purpose: queries, sources: [monitoring, grafana, operators], tls: true, auth: password}
          - {held_by: [prometheus-blac], ports: [9115], purpose: probes of the API, sources: [monitoring], tls: true, auth: host certificate}
        units: [prometheus, prometheus-targets, prometheus-blackbox-exporter]
        metrics: [prometheus]
        packages: [prometheus]
      alertmanager:
        loads_ca: restart
        memory_mb: 64
        ports:
          # Each host silences its own alerts before a restart.
          - {held_by: [prometheus-aler], ports: [alertmanager_port], purpose: API, sources: [all, operators], tls: true, auth: host certificate}
          - {held_by: [prometheus-aler], ports: [alertmanager_cluster_port],
             purpose: cluster traffic, sources: [monitoring], tls: true, auth: host certificate}
        units: [prometheus-alertmanager]
        metrics: [alertmanager]
        packages: [prometheus-alertmanager]
      exporter:
        loads_ca: itself
        groups: [all]
        only_with: monitoring
        memory_mb: 16
        ports:
          - {held_by: [prometheus-node], ports: [exporter_port], purpose: metrics, sources: [monitoring], tls: true, auth: host certificate}
          - {held_by: [prometheus-post], ports: [9187], group: postgresql,
             purpose: PostgreSQL's statistics, sources: [monitoring], tls: true, auth: host certificate}
        units: [prometheus-node-exporter, sutazai-host-metrics, sutazai-frozen-units, prometheus-postgres-exporter]
        metrics: [hosts, units]
        packages: [prometheus-node-exporter]

  - name: victoriametrics
    title: Dashboards
    groups: [victoriametrics]
    alone: true
    speaks: each
    certificate_names: [victoriametrics]
    connect: "https://{address}:8428/vmui/#/dashboards"
    credentials: operator, prometheus_password
    operations:
      <<: *telemetry
      rotation: {shared: It reads a new certificate by itself}
    roles:
      victoriametrics:
        loads_ca: itself
        memory_mb: 512
        memory_set_by: [victoriametrics_cache_bytes]
        cpus: 0.1
        ports:
          - {held_by: [victoria-metric], ports: [victoriametrics_port],
             purpose: metrics and dashboards, sources: [monitoring, grafana, operators], tls: true, auth: password}
        units: [victoriametrics]
        metrics: [victoriametrics]

  - name: grafana
    title: Grafana
    groups: [grafana]
    alone: true
    speaks: each
    certificate_names: [grafana]
    connect: "https://grafana.service.consul:3000"
    credentials: admin, grafana_admin_password
    operations:
      recovery: {reported: A copy is lost with its host}
      replacement: {site: The new machine starts without history}
      backup: {excluded: Changes in the web interface are not saved}
      restore: {excluded: site creates the platform's dashboards}
      rotation: {shared: A script restarts it}
    roles:
      grafana:
        loads_ca: script
        memory_mb: 256
        ports:
          - {held_by: [grafana], ports: [grafana_port], purpose: web interface, sources: [monitoring, operators], tls: true, auth: password}
        units: [grafana-server]
        metrics: [grafana]
        packages: [grafana]
        checked_by_https: true

  - name: tracing
    title: Traces
    groups: [tracing]
    alone: true
    speaks: each
    certificate_names: [jaeger, otel-collector]
    connect: "https://{address}:16686"
    credentials: operator, prometheus_password
    operations:
      <<: *telemetry
      rotation: {shared: The collector restarts with a new CA}
    roles:
      jaeger:
        loads_ca: script
        memory_mb: 512
        memory_set_by: [jaeger_memory_bytes]
        ports:
          - {held_by: [haproxy, jaeger], ports: [jaeger_port],
             purpose: traces and web interface, sources: [tracing, monitoring, grafana, operators], tls: true, auth: password}
        units: [jaeger, sutazai-guard-jaeger]
        metrics: [jaeger]
      otel_collector:
        loads_ca: restart
        memory_mb: 256
        memory_set_by: [otel_collector_memory_bytes]
        ports:
          - {held_by: [haproxy, otelcol-contrib], ports: [otel_collector_port],
             purpose: spans, sources: [gateways, swarm_managers, agents, monitoring, agent_containers], tls: true, auth: password}
        units: [otel-collector, sutazai-guard-otel-collector]
        metrics: [otel-collector]

  - name: logs
    title: Logs
    groups: [logs]
    alone: true
    speaks: each
    certificate_names: [victorialogs]
    connect: "https://{address}:9428/select/vmui/"
    credentials: operator, prometheus_password
    operations:
      <<: *telemetry
      rotation: {shared: The shippers restart with a new CA}
    roles:
      victorialogs:
        loads_ca: script
        memory_mb: 192
        memory_set_by: [victorialogs_cache_bytes]
        ports:
          - {held_by: [haproxy], ports: [victorialogs_port],
             purpose: logs and web interface, sources: [all, operators], tls: true, auth: host certificate to write and password to read}
          - {held_by: [victoria-logs], ports: [19428]}
        units: [victorialogs, sutazai-guard-victorialogs]
        metrics: [victorialogs]
      log_shipper:
        loads_ca: restart
        groups: [all]
        only_with: logs
        # Its 30 MB are part of base's. A weight of its own would resize the data stores of existing platforms.
        units: [sutazai-log-shipper, rsyslog]
        packages: ["rsyslog*"]

  - name: offsite
    title: Off-site backups
    groups: [all]
    operations:
      recovery: {site: It has no quorum}
      replacement: {site: The new machine needs nothing from the old one}
      backup: {none: It uploads the other components' backups}
      restore: {none: rebuild.yml and restore_from_bucket.yml read the bucket}
      rotation: {shared: A rotation uploads the controller's new keys}
    roles:
      offsite:
        loads_ca: itself
        only_if: platform_backup_bucket
        units: [sutazai-offsite-upload, sutazai-offsite-drill]
        packages: [restic]

# Helper roles that other roles include. No inventory group selects them.
included: [artifact, backups, consul_service, edge_fence, failover, guard]
