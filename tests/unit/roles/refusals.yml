---
# The states in which a task file or playbook must stop, because it would lose data or a quorum.
#   file:      one file, or a list of files with the same checks
#   task:      a part of the checks' task names. The default is every `assert`, `fail` and `failed_when` in the file
#   safe:      variables and registered results that pass the checks
#   stops:     changes to `safe`, each of which must fail a check
#   continues: changes to `safe` that must still pass
#   runs:      parts of the names of tasks that must run in the safe state, in this order
#   skips:     changes to `safe`, each of which must skip the last task of `runs`
# The current host is a, and the play's hosts are a and b.

# Restores
- file: roles/application_backups/tasks/restore.yml
  safe: {application_backups_restore_from: "", application_backups_restore_replace_data: "true"}
  stops: [{application_backups_restore_replace_data: "false"}, {application_backups_restore_from: yesterday}]
- {file: roles/glusterfs/tasks/health.yml, safe: {__glusterfs_health: {rc: 0}}, stops: [{__glusterfs_health: {rc: 1}}, {__glusterfs_health: {rc: 2}}]}
- file: roles/glusterfs/tasks/preflight.yml
  safe: {__glusterfs_layout: {problem: ""}}
  stops: [{__glusterfs_layout: {problem: The disk is empty.}}]
- file: playbooks/parts/offsite/validate.yml
  safe:
    platform_backup_bucket: https://s3.test/b
    restore_component: all
    restore_replace_data: "true"
    groups: {all: [a, b], redis: [a], chroma: [a], postgresql: [a], backup: [b]}
  stops:
    - {restore_replace_data: "{{ undef() }}"}
    - {restore_replace_data: "false"}
    - {platform_backup_bucket: ""}
    - {restore_component: "{{ undef() }}"}
    - {restore_component: neo4j}
    - {groups: {backup: []}}
    - {restore_from: yesterday}
    - {restore_skip: postgres}
    - {restore_skip: redis/c}
    - {restore_component: redis, restore_target_time: "2026-11-24"}
    - {restore_component: redis, ansible_limit: a}
    - {ansible_check_mode: true}
  continues:
    - {restore_component: chroma, ansible_limit: a, restore_from: 20261124T220000Z}
    - {groups: {backup: []}, restore_skip: "postgresql,redis/a"}
- file: playbooks/parts/restore/postgresql_check.yml
  safe: {groups: {postgresql: [a, b], backup: [c]}, group_names: [postgresql], __restore_host: a}
  runs: [Fail if data exists, last commits, WAL archive reaches]
  stops: [{groups: {backup: []}}, {__restore_host: c}, {ansible_play_hosts: [a]}]
- file: playbooks/rebuild.yml
  safe: {__rebuild_host: {found_paths: []}}
  stops: [{__rebuild_host: {found_paths: [/etc/sutazai/pki/host.crt]}}]
  continues: [{__rebuild_host: {found_paths: [/etc/sutazai/pki/host.crt, /var/lib/sutazai-rebuild]}}]
- file: playbooks/parts/recover/confirm.yml
  safe: {recover_confirm: recover-1, __recover_plan: {code: recover-1, problem: "", unreachable: [], resumed: false}}
  stops:
    - {recover_confirm: "{{ undef() }}"}
    - {recover_confirm: recover-2}
    - {__recover_plan: {problem: No member has data}}
    - {__recover_plan: {unreachable: [b]}}
  continues: [{recover_confirm: "{{ undef() }}", __recover_plan: {resumed: true}}]
- file: playbooks/restore_drill.yml
  task: could not be restored
  safe: {__results: [{passed: true}]}
  stops: [{__results: []}, {__results: [{passed: true}, {problem: damaged}]}]
- file: roles/neo4j/tasks/restore_server.yml
  safe: {nodes: 0, __neo4j_there: {json: {results: [{data: [{row: ["{{ nodes }}"]}]}]}}}
  stops: [{nodes: 1}, {nodes: 1, neo4j_restore_replace_data: "false"}]
  continues: [{nodes: 1, neo4j_restore_replace_data: "true"}]
- file: roles/neo4j/tasks/restore.yml
  safe: {neo4j_members: [a, b]}
  stops: [{neo4j_members: [a, b, c]}]
- {file: roles/neo4j/tasks/restore.yml, safe: {__neo4j_serves: true}, runs: [Restore the Neo4j server], skips: [{__neo4j_serves: false}]}
- {file: roles/neo4j/tasks/service.yml, safe: {neo4j_members: [a, b], __neo4j_new_pair: true}, runs: [earlier hosts], skips: [{__neo4j_new_pair: false}]}
- file: roles/neo4j/tasks/standby_primary.yml
  safe: {holds: true, hostvars: {a: {}, b: {__neo4j_standby_report: {stdout: "{{ {'holds_lock': holds} | to_json }}"}}}}
  stops: [{holds: false}, {ansible_play_hosts: [a]}]
- file: [roles/neo4j/tasks/load.yml, roles/chroma/tasks/restore.yml]
  task: does not fit
  safe: {free: 20, chroma_restore_from: /b, __neo4j_free: &df {stdout_lines: [Avail, "{{ free }}"]}, __chroma_free: *df,
         __neo4j_restore: {size_bytes: 10}, __chroma_restore: {size_bytes: 10}}
  stops: [{free: 19}]
- file: roles/patroni/tasks/restore_check.yml
  safe: {__patroni_host: {data_present: false}, __patroni_cluster: {leader: ""}, __patroni_consul_leader: {json: c}}
  stops: [{__patroni_consul_leader: {json: ""}}, {__patroni_cluster: {leader: b}}, {__patroni_host: {data_present: true}, patroni_restore_replace_data: "no"}]
  continues: [{__patroni_host: {data_present: true}, __patroni_cluster: {leader: b}, patroni_restore_replace_data: "true"}]
- file: roles/patroni/tasks/restore.yml
  safe: {__patroni_cluster: {leader: a}}
  stops: [{__patroni_cluster: {leader: b}}, {__patroni_cluster: {leader: ""}}]
  runs: [Replay WAL, Delete the old cluster state, Start Patroni]
- file: playbooks/parts/restore/postgresql.yml
  safe: {groups: {postgresql: [b, a]}}
  runs: [Validate the PostgreSQL restore, Stop Patroni, Restore the data directory, Replay the WAL, Rejoin this member]
  skips: [{inventory_hostname: b}, {restore_host: a}]
- file: roles/pgbackrest/tasks/cluster.yml
  safe: {__pgbackrest_found: {installed: true, answers: true, stanza_exists: false}}
  stops: [{__pgbackrest_found: {answers: false}}]
- file: playbooks/restore_from_bucket.yml
  safe: {groups: {offsite_fetched_postgresql: [a]}}
  runs: [Validate the options, Download, Validate the backups, Validate the downloaded, Stop PostgreSQL, Restore PostgreSQL]
  skips: [{groups: "{{ {} }}"}]
- file: playbooks/parts/offsite/postgresql_stop.yml
  safe: {groups: {offsite_fetched_postgresql: [a]}, group_names: [postgresql, backup]}
  runs: [Stop the backups, Stop Patroni, Activate the downloaded]
  skips: [{groups: "{{ {} }}"}, {group_names: [postgresql]}]
- file: playbooks/parts/offsite/fetch.yml
  safe: {__here: [redis], backup: {time: x}, hostvars: {a: {}, b: {__offsite_fetch: {stdout: "{{ {'redis': backup} | to_json }}"}}}}
  stops: [{backup: null}]
- file: playbooks/parts/restore/options.yml
  safe: {restore_component: redis, groups: {redis: [a], postgresql: [a], backup: [b]}, __names: [shop]}
  stops: [{groups: {redis: [c]}}, {restore_target_time: "2026-11-24"}, {restore_component: postgresql, restore_from: x}, {restore_component: kong},
          {application: shop}, {restore_component: applications, application: blog}, {restore_component: applications, application: shop, ansible_limit: a}]
  continues: [{restore_component: applications, application: shop}]
- file: roles/chroma/tasks/await_restore.yml
  safe: {__chroma_loss: {stat: {exists: true}}}
  runs: [Mark the shard]
  skips: [{__chroma_loss: {stat: {exists: false}}}, {chroma_accept_data_loss: "true"}]
- file: roles/chroma/tasks/await_restore.yml
  safe: {__chroma_waiting: {status: 200}, chroma_accept_data_loss: "true"}
  runs: [available without a restore]
  skips: [{chroma_accept_data_loss: "false"}]
- file: roles/offsite/tasks/controller.yml
  safe: {offsite_controller_password: sixteen-bytes-ok, offsite_controller_command: upload, offsite_state_directory: /s, __offsite_controller: {rc: 0}}
  stops: [{offsite_controller_password: fifteen-bytes-x}, {offsite_password: sixteen-bytes-ok}, {offsite_state_directory: ""}, {__offsite_controller: {rc: 2}}]
- file: playbooks/recover.yml
  safe: {recover_lost_hosts: b, groups: {all: [a, b]}}
  stops: [{recover_lost_hosts: ""}, {recover_lost_hosts: "b,c"}, {ansible_limit: a}, {ansible_run_tags: [redis]}, {ansible_skip_tags: [redis]}]
  runs: [check its confirmation, Check the new machines, Run the plan's steps, Install the new machines]
- file: roles/rabbitmq/tasks/restore.yml
  safe: {__rabbitmq_before: {healthy: true}}
  stops: [{__rabbitmq_before: {healthy: false}}]
- file: roles/offsite/tasks/service.yml
  safe: {__offsite_claim: {stdout: "{}"}}
  stops: [{__offsite_claim: {stdout: '{"redis": {"claim": "held"}}'}}]
- {file: roles/redis/tasks/restore.yml, task: all Redis nodes, safe: {redis_members: [a, b]}, stops: [{ansible_play_hosts: [a]}]}
- file: roles/neo4j/tasks/load.yml
  task: lacks a database
  safe: {__neo4j_dumps: {files: [{path: /b/neo4j.dump}, {path: /b/system.dump}]}}
  stops: [{__neo4j_dumps: {files: [{path: /b/neo4j.dump}, {path: /b/neo4j-2.dump}]}}, {__neo4j_dumps: {files: []}}]
- file: roles/pgbackrest/tasks/verify.yml
  task: are unhealthy
  safe: {__pgbackrest_is_repository: true, __pgbackrest_health: {healthy: true, answers: true, stanza_exists: true}}
  stops: [{__pgbackrest_health: {healthy: false}}, {__pgbackrest_is_repository: false, __pgbackrest_health: {answers: false}}]

# Removal of members
- file: roles/patroni/tasks/scale_in.yml
  safe: {patroni_removed_members: [b], __patroni_parting: [b], __patroni_before: {refused: []}, __patroni_ready: {healthy: true, leader: a}}
  stops: [{__patroni_before: {refused: [too few members]}}, {__patroni_ready: {healthy: false}}, {__patroni_ready: {leader: b}}]
- file: [roles/patroni/tasks/retire.yml, roles/patroni/tasks/rejoin.yml]
  task: is the leader
  safe: {__patroni_cluster: {leader: b}}
  stops: [{__patroni_cluster: {leader: a}}, {__patroni_cluster: {leader: ""}}]
- file: roles/redis/tasks/retire.yml
  safe: {__redis_left: {cluster_member: false, replication_member: false, sentinel_member: false}}
  stops: [{__redis_left: {cluster_member: true}}, {__redis_left: {replication_member: true}}, {__redis_left: {sentinel_member: true}}]
- file: roles/consul/tasks/retire.yml
  safe: {__consul_leaving: {leaving: [{name: b}]}}
  stops: [{__consul_leaving: {leaving: [{name: b}, {name: a}]}}]
- file: roles/chroma/tasks/retire.yml
  safe: {__chroma_left: {stat: {exists: true}}, __chroma_count: {json: 0}}
  stops: [{__chroma_count: {json: 1}}]
- file: [roles/neo4j/tasks/retire.yml, roles/neo4j/tasks/drain.yml]
  safe:
    neo4j_members: [a, b]
    __neo4j_left: {stat: {exists: true}}
    __neo4j_standby_status: {holds_lock: true, peer: [b], standby_ready: true}
  stops: [{__neo4j_standby_status: {standby_ready: false}}]
  continues: [{__neo4j_standby_status: {standby_ready: false, holds_lock: false}}]
- file: roles/neo4j/tasks/standby_leave.yml
  safe: {__neo4j_has_data: true, __neo4j_standby_status: {state: primary}}
  stops: [{__neo4j_has_data: false}, {__neo4j_standby_status: {state: standby}}, {__neo4j_standby_status: {state: waiting}}]
- file: roles/rabbitmq/tasks/retire.yml
  safe: {__rabbitmq_local: {local: {installed: true}}, __rabbitmq_serving: {rc: 69}}
  stops: [{__rabbitmq_serving: {rc: 0}}]
- {file: roles/rabbitmq/tasks/scale_in.yml, runs: [keeps its quorum, Move the quorum queue replicas, Drain, Remove the nodes]}
- {file: roles/consul/tasks/scale_in.yml, runs: [keeps its quorum, Remove the servers, Delete the agent tokens]}
- {file: roles/consul/tasks/take_out.yml, safe: {leaving: {alive: true}}, runs: [Check failure tolerance, Stop Consul, Remove the Consul server]}
- {file: playbooks/parts/memory_home.yml, runs: [Move each collection, Stop and disable]}
- file: [playbooks/scale_cache.yml, playbooks/scale_database.yml, playbooks/scale_discovery.yml, playbooks/scale_messaging.yml]
  safe: {groups: {redis_removed: [a], postgresql_removed: [a], consul_servers_removed: [a], rabbitmq_removed: [a]},
         __scale_ping: {ping: pong}, __scale_setup: {ansible_facts: {}}}
  runs: [_removed, Stop and disable]
- file: playbooks/scale_agents.yml
  safe: {group_names: [agents_removed], item: {removed: [agents_removed], stay: [agents]}, groups: {agents_removed: [a]}, __scale_ping: {ping: pong}}
  runs: [Drain the hosts, Stop each service]
  skips: [{group_names: [agents_removed, agents]}, {group_names: [flower_removed]}]
- file: playbooks/replace_host.yml
  safe: {replace_host: a, groups: {all: [a, b], redis: [a, b]}, hostvars: {a: {group_names: [redis]}}, __replace_ping: {ping: pong}}
  stops: [{replace_host: c}, {ansible_play_hosts_all: [a]}, {ansible_run_tags: [redis]}, {hostvars: {a: {group_names: [redis_removed]}}}, {__replace_ping: []}]
  runs: [clusters are healthy, Remove the old machine, Deploy]
- file: playbooks/parts/replace/forget.yml
  safe: {replace_host: a, alive: false, failed: [], groups: {redis: [a, b]},
         hostvars: {a: {group_names: [redis], __replace_agent: {changed: "{{ alive }}"}},
                    b: {__redis_spare: {unreachable_members: [], failed_members: "{{ failed }}"}}}}
  stops: [{alive: true}]
  continues: [{alive: true, failed: [a]}]
  runs: [from Consul's members]
  skips: [{alive: true}]
- file: playbooks/parts/drain/others.yml
  safe: {replace_host: a, groups: {swarm_managers: [b], agents: [a]}, __replace_managers: {healthy: true}}
  stops: [{__replace_managers: {healthy: false}}]
- file: roles/celery/tasks/memory.yml
  task: lose their memory
  safe: {celery_memory_shards: {a: x}, __celery_former_text: "SUTAZAI_MEMORY_SHARDS='{\"a\": 1}'"}
  stops: [{celery_memory_shards: "{{ {'b': 'x'} }}"}, {celery_memory_store: postgresql, celery_memory_abandon: "false"}]
- file: roles/celery/tasks/memory.yml
  safe: {__celery_former_text: SUTAZAI_MEMORY_STORE=chroma_to_postgresql, celery_memory_store: postgresql, celery_memory_abandon: "false"}
  runs: [move from Chroma is complete]
- file: playbooks/move_memory.yml
  safe: {celery_memory_store: chroma_to_postgresql, celery_memory_password: x, groups: {agents: [a, b]}}
  stops: [{celery_memory_store: chroma}, {celery_memory_password: ""}, {ansible_limit: a}, {ansible_run_tags: [celery]}, {ansible_play_hosts: [a]}]

# Restarts
- {file: playbooks/drain_host.yml, safe: {drain_host: a, groups: {all: [a]}}, stops: [{drain_host: all}], runs: [clusters are healthy, Drain and stop]}
- file: [roles/consul/tasks/drain.yml, roles/patroni/tasks/drain.yml, roles/rabbitmq/tasks/drain.yml, roles/redis/tasks/drain.yml]
  safe: {__consul_running: &up {changed: true}, __patroni_running: *up, __rabbitmq_running: *up, __redis_stopping: *up}
  runs: [" to ", Stop]
- file: [roles/kong/tasks/drain.yml, roles/envoy_gateway/tasks/drain.yml, roles/fabio/tasks/drain.yml, roles/registry/tasks/drain.yml,
         roles/keepalived/tasks/drain.yml]
  safe: {status: 200, __kong_others: &others {results: [{item: b, status: "{{ status }}"}]}, __envoy_gateway_others: *others, __fabio_others: *others,
         __registry_others: *others, __keepalived_others: *others, __keepalived_running: *up}
  stops: [{status: 503}, {status: -1}]
- file: [roles/application_redis/tasks/drain.yml, roles/application_redis/tasks/logins.yml]
  task: invalid settings
  safe: {__application_redis_plan: {problems: []}}
  stops: [{__application_redis_plan: {problems: [no password]}}]
- file: roles/application_redis/tasks/drain.yml
  task: another host's Redis
  safe: {__application_redis_missing: []}
  stops: [{__application_redis_missing: [b]}]
  runs: [Give up the master role, Stop the Redis servers]
- file: [roles/redis/tasks/cluster/restart.yml, roles/redis/tasks/sentinel/restart.yml]
  safe: {__redis_before: {healthy: true}, __redis_after: {healthy: true}}
  stops: [{__redis_before: {healthy: false}}, {__redis_after: {healthy: false}}]
  continues: [{__redis_before: {healthy: false}, __redis_down: true}]
  runs: [Fail over to a replica, Restart Redis, back in sync]
- file: playbooks/parts/drain/tasks/drain.yml
  safe: {group_names: [backup], __replace_backups: {stdout_lines: [inactive]}}
  stops: [{__replace_backups: {stdout_lines: [inactive, activating]}}]
- file: playbooks/parts/reboot/plan.yml
  task: is the Ansible controller
  safe: {__reboot_reason: kernel, __reboot_found: {machine: a}, __here: controller}
  stops: [{__here: a}]
- file: playbooks/parts/upgrade/plan.yml
  task: Fail if
  safe: {__judgement: {problems: []}}
  stops: [{__judgement: {problems: [a downgrade]}}, {ansible_run_tags: [redis]}]
- {file: roles/failover/tasks/preflight.yml, safe: {platform_failover_tests_allowed: "true"}, stops: [{platform_failover_tests_allowed: "{{ undef() }}"}]}
- {file: roles/failover/tasks/run.yml, runs: [tests are allowed, cluster is healthy, Inject the fault], skips: [{ansible_check_mode: true}]}
- file: roles/patroni/tasks/restart.yml
  task: cluster is unhealthy
  safe: {patroni_members: [a, b], __patroni_replace: true, __patroni_before: {healthy: true, members: [{name: b, state: stopped}, {name: a, state: running}]}}
  runs: [Switch over to a replica, Restart Patroni and PostgreSQL, healthy again]
  stops: [{__patroni_before: {healthy: false}}]
  continues: [{__patroni_before: {healthy: false, members: [{name: a, state: stopped}]}}]
- file: roles/rabbitmq/tasks/restart.yml
  task: cluster is unhealthy
  safe: {rabbitmq_members: [a, b], __rabbitmq_before: {healthy: true, node_running: true}}
  runs: [Drain this, Restart RabbitMQ, healthy again]
  stops: [{__rabbitmq_before: {healthy: false}}]
  continues: [{__rabbitmq_before: {healthy: false, node_running: false}}]
- file: roles/consul/tasks/restart.yml
  task: cannot tolerate
  safe: {groups: {consul_servers: [a]}, __consul_before: {healthy: true, reachable: true, leader: a, servers: [{name: a}]}}
  stops: [{__consul_before: {healthy: false}}]
  continues: [{__consul_before: {healthy: false, reachable: false}}, {__consul_before: {healthy: false}, groups: {consul_servers: [b]}}]
- file: roles/qdrant/tasks/spare.yml
  safe: {qdrant_members: [a, b, c], __qdrant_others: {problems: []}}
  stops: [{__qdrant_others: {problems: [b is down]}}]
- {file: roles/qdrant/tasks/restart.yml, runs: [can spare this node, Restart Qdrant, has recovered]}
- file: roles/swarm/tasks/step_down.yml
  safe: {__swarm_before: {healthy: true}}
  stops: [{__swarm_before: {healthy: false}}]

# Data of another cluster
- file: roles/patroni/tasks/preflight.yml
  safe: {__patroni_host: {healthy: true, watchdog: false}}
  stops: [{__patroni_host: {healthy: false}}, {patroni_watchdog_mode: required}]
  continues: [{patroni_watchdog_mode: required, __patroni_host: {watchdog: true}}, {patroni_watchdog_mode: automatic}]
- file: roles/consul/tasks/preflight.yml
  safe: {__consul_host: {healthy: true}}
  stops: [{__consul_host: {healthy: false}}]
- file: roles/rabbitmq/tasks/preflight.yml
  safe: {__rabbitmq_local: {local: {problems: []}}}
  stops: [{__rabbitmq_local: {local: {problems: [another cookie]}}}]
- file: roles/qdrant/tasks/join.yml
  safe: {qdrant_founder: a, __qdrant_join: {joined: false, bootstrap: ""}, __qdrant_elsewhere: {results: [{item: b, joined: false}]}}
  stops: [{__qdrant_elsewhere: {results: [{item: b, joined: true}]}}]
- file: roles/neo4j/tasks/standby_prepare.yml
  safe: {neo4j_members: [a, b], __neo4j_has_data: true, __neo4j_was_paired: false, __neo4j_other: {__neo4j_has_data: false}}
  stops: [{__neo4j_other: {__neo4j_has_data: true}}, {__neo4j_other: {__neo4j_has_data: "{{ undef() }}"}}]
- file: roles/neo4j/tasks/install.yml
  safe: {neo4j_members: [a, b, c], clustered: true, __neo4j_data: {results: [{stat: {exists: true}}, {stat: {exists: "{{ clustered }}"}}]}}
  stops: [{clustered: false}]

# Keys, passwords and access
- file: playbooks/rotate_secrets.yml
  safe: {rotate_secrets_component: redis, rotate_secrets_before: 1, groups: {redis: [a], agents: [b]}}
  stops: [{ansible_play_hosts_all: [a]}, {ansible_run_tags: [redis]}, {rotate_secrets_before: 99999999999}, {rotate_secrets_component: ""}]
  runs: [Check the stores' clients, Rotate the Redis, Give the agents, Rotate the PostgreSQL, Rotate the RabbitMQ, Remove the old passwords, Upload the new]
- {file: playbooks/parts/rotate/ca.yml, runs: [Verify this host's, agents to trust the old and, Activate the new CA, Issue and install, Remove the old CA]}
- {file: playbooks/parts/rotate/redis.yml, runs: [accept the new, authenticate with the new, Restart the workers]}
- {file: playbooks/parts/rotate/consul_tokens.yml, safe: {groups: {all: [a, b]}}, runs: [Switch, Delete], skips: [{ansible_play_hosts_all: [a]}]}
- file: roles/pki/tasks/rotate_authority.yml
  safe: {pki_rotate_step: end}
  runs: [Remove the previous CA]
  skips: [{pki_rotate_step: begin}, {pki_rotate_step: switch}]
- file: roles/pki/tasks/rotate_authority.yml
  safe: {pki_rotate_step: switch, pki_state_directory: /s, __pki_change: {files: [{path: /s/next-ca.crt}, {path: /s/next-ca.key}]}}
  runs: [the signing CA]
  skips: [{pki_rotate_step: begin}]
- file: roles/redis/tasks/rotate_accept.yml
  safe: {groups: {}, redis_admin_password: x, redis_client_logins: [[shop, "{{ 'old' | hash('sha256') }}"]], redis_users: [{name: shop, password: old}]}
  stops: [{redis_users: [{name: shop, password: new}]}]
  continues: [{redis_users: [{name: shop, password: new, previous_password: old}]}]
- file: roles/redis/tasks/sentinel/rotate_check.yml
  safe: {redis_sentinel_password: new, redis_previous_sentinel_password: old, __redis_sentinel_login: {content: "{{ 'REDISCLI_AUTH=old' | b64encode }}"}}
  stops: [{redis_previous_sentinel_password: ""}]
- file: roles/redis_copier/tasks/rotate_check.yml
  safe: {__redis_copier_password_file: {stat: {exists: true}}, __redis_copier_lock: {rc: 0}}
  stops: [{__redis_copier_lock: {rc: 75}}, {__redis_copier_lock: {rc: 1}}]
- file: roles/qdrant/tasks/password.yml
  safe: {qdrant_members: [a, b], qdrant_password: new, qdrant_alternate_password: old, __qdrant_configured: {stat: {exists: true}}, deployed: new,
         __qdrant_current: {content: "{{ {'service': {'api_key': 'old', 'alt_api_key': deployed}} | to_json | b64encode }}"},
         __qdrant_keys: {accepting: [a, b]}, __qdrant_loaded: {restart_needed: true}}
  stops: [{qdrant_alternate_password: ""}, {__qdrant_keys: {accepting: [a]}}, {deployed: older}]
- file: roles/celery/tasks/rotate_check.yml
  safe: {celery_redis_user: worker, __celery_in_use: {settings.env: SUTAZAI_REDIS_USERNAME=worker}}
  stops: [{celery_redis_user: other}]
- file: roles/agent/tasks/rotate_check.yml
  task: other changes
  safe: {agent_managers: [a], agent_rotate_stores: [], __agent_live: {exists: true}, __agent_pending: {problems: [], differences: [UpdateStatus]}}
  stops: [{__agent_pending: {differences: [TaskTemplate.ContainerSpec.Image]}}, {__agent_pending: {problems: [invalid]}}]
- file: roles/haproxy/tasks/preflight.yml
  safe: {__haproxy_certificate_file: {stat: {exists: true}}, __haproxy_key: {public_key_fingerprints: {sha256: x}},
         __haproxy_certificate: {valid_at: {now: true}, public_key_fingerprints: {sha256: x}},
         __haproxy_applications: {hosts: {platform: [a.example], own: []}}, __haproxy_covered: {stdout: does match certificate, results: []}}
  stops: [{__haproxy_certificate: {valid_at: {now: false}}}, {__haproxy_key: {public_key_fingerprints: {sha256: other}}},
          {__haproxy_covered: {stdout: ""}}, {__haproxy_covered: {results: [{stdout: does NOT match certificate, item: [a.example, host.crt]}]}}]
- file: roles/firewall/tasks/others.yml
  safe: {__firewall_asked: {results: [{missing: []}, {unreachable: true}]}}
  stops: [{__firewall_asked: {results: [{missing: [a]}]}}]
- file: roles/firewall/tasks/preflight.yml
  safe: {hostvars: {b: {inventory_hostname: b, __firewall_found: {failed: true}}}}
  stops: [{ansible_play_hosts: [a]}]
- {file: roles/qdrant/tasks/verify.yml, task: unauthenticated, safe: {__qdrant_without: {status: 401}}, stops: [{__qdrant_without: {status: 200}}]}
- {file: roles/firewall/tasks/verify.yml, safe: {__firewall_state: {differences: []}}, stops: [{__firewall_state: {differences: [no table]}}]}
- file: roles/keepalived/tasks/stranger.yml
  safe:
    keepalived_members: [a]
    hostvars: {a: {__keepalived_look: &probed {state: {virtual_address: {own: mac-a, answers: mac-a}}}}}
    __keepalived_look: *probed
  stops: [{__keepalived_look: {state: {virtual_address: {answers: mac-x}}}}]
  continues: [{__keepalived_look: {state: {virtual_address: {answers: ""}}}}]

# Migrations
- file: [playbooks/parts/migrate/tasks/inventory.yml, playbooks/parts/migrate/tasks/containers/check.yml]
  task: blocks the
  safe: {status: moved, __migration_inventory: {redis: &found [{status: "{{ status }}", reason: x}]}, __migration_result: {inventory: *found},
         migration_step: {name: stop}, __migration_back: false}
  stops: [{status: blocking}]
- file: playbooks/parts/migrate/tasks/traffic/shifted.yml
  safe: {groups: {legacy_docker: [b]}, __migration_application: shop, __migration_weight: {stdout: share 100}, __migration_traffic: {flags: [{side: new}]}}
  stops: [{__migration_weight: {stdout: share 99}}, {__migration_traffic: {flags: [{side: old}]}}]
- {file: playbooks/parts/migrate/tasks/traffic/check.yml, safe: {__migration_back: false}, stops: [{__migration_back: true}]}
- {file: playbooks/parts/migrate/tasks/neo4j/plan.yml, safe: {groups: {neo4j: [a]}}, stops: [{groups: {neo4j: [a, b]}}]}
- file: playbooks/parts/migrate/tasks/neo4j/switch.yml
  safe: {__migration_result: {work: copy}}
  runs: [Fence and dump the source, Check the plan, Transfer and load, Record which Neo4j, Open the target]
- {file: playbooks/parts/migrate.yml, task: audit trail, safe: {__migration_end: {trail_problems: []}}, stops: [{__migration_end: {trail_problems: [x]}}]}
- {file: playbooks/parts/migrate/tasks/vectors/switch.yml, safe: {__vectors_pending: true}, runs: [Fence the source, Copy and compare, Open the target]}
- file: playbooks/parts/migrate/tasks/force.yml
  safe: {migration_force_confirm: "true", __migration_failures: {}, __migration_component: containers}
  runs: [Open the old side]
  skips: [{__migration_failures: {postgresql: down}}, {__migration_failures: {volumes: down}}]
- {file: roles/registrar/tasks/retire.yml, safe: {__registrar_left: {status: -1}}, runs: [Stop and disable, ACL token, token file]}
- file: roles/redis_copier/tasks/configure.yml
  safe: {problems: [], __redis_copier_check: {rc: 0, stdout: "{{ {'problems': problems} | to_json }}"}}
  stops: [{problems: [too little memory]}, {__redis_copier_check: {rc: 1}}]
- file: roles/redis_copier/tasks/switch.yml
  safe: {redis_copier_side: new, redis_copier_result: {side_in_use: new}, __redis_copier_switch: {rc: 0}}
  stops: [{redis_copier_result: {side_in_use: old}}, {__redis_copier_switch: {rc: 1}}]
- {file: roles/redis_copier/tasks/end.yml, runs: [can be finished, Stop and disable, Delete]}
- file: playbooks/migrate/force_rollback.yml
  safe: {migration_force_confirm: "true", __migration_failures: {}}
  stops: [{migration_force_confirm: "{{ undef() }}"}, {migration_force_confirm: "false"}, {__migration_failures: {redis: down}}]
- file: [playbooks/parts/migrate/tasks/redis/check.yml, playbooks/parts/migrate/tasks/containers/check.yml]
  task: rollback is requested
  safe: {__migration_back: true, migration_step: {name: switch}}
  stops: [{migration_step: {name: end}}]
  continues: [{__migration_back: false, migration_step: {name: end}}]
- file: roles/redis_copier/tasks/compare.yml
  task: Fail if
  safe: {redis_copier_result: {problems: [], different: []}}
  stops: [{redis_copier_result: {problems: [database 1 is not copied]}}, {redis_copier_result: {different: [key]}}]
- file: roles/redis_copier/tasks/ready.yml
  task: anything blocks
  safe: {redis_copier_result: {problems: []}}
  stops: [{redis_copier_result: {problems: [the copy is behind]}}]
- file: roles/redis_copier/tasks/ready.yml
  task: cannot check
  safe: {redis_copier_next_step: end, __redis_copier_ready: {stdout: "{}"}, __redis_copier_login: {stat: {exists: true}}}
  stops:
    - {__redis_copier_ready: {stdout: ""}}
    - {__redis_copier_ready: {stdout: ""}, __redis_copier_login: {stat: {exists: false}}, redis_copier_next_step: new}
- file: playbooks/parts/migrate/tasks/containers/examine.yml
  safe: {__migration_back: false, __migration_containers: {running_services: [api]}, __migration_services: {stopped_services: []}}
  stops: [{__migration_containers: {running_services: []}}]
  continues: [{__migration_containers: {running_services: []}, migration_stop_application: "true"}]
- file: playbooks/parts/migrate/tasks/containers/moved.yml
  safe: {__migration_containers: {running_services: []}, __migration_services: {stopped_services: []}}
  stops: [{__migration_containers: {running_services: [api]}}, {__migration_services: {stopped_services: [shop_api]}}]
- file: playbooks/parts/migrate/tasks/volumes/check.yml
  safe: {__migration_back: true, migration_step: {name: switch}}
  stops: [{migration_step: {name: end}}]
- file: playbooks/parts/migrate/tasks/volumes/connect.yml
  task: would not return
  safe: {__migration_back: true, __migration_containers: {volumes: [{key: a}]}, __migration_volume_states: {stdout: '{"a": {"side": "new"}}'}}
  stops: [{__migration_containers: {volumes: []}}]
- file: playbooks/parts/migrate/tasks/settings.yml
  task: separates
  safe: {__migration_one_sided: true, __migration_back: true, __migration_configured: [containers, volumes, redis],
         __migration_stores_without_relay: [volumes], __migration_components: [redis]}
  stops: [{__migration_components: [containers]}, {__migration_components: [volumes, redis]}]
  continues: [{__migration_components: [containers, volumes]}]
