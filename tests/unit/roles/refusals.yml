---
# The states in which a task file or playbook must stop, because it would lose data or a quorum.
#   task:      a part of the checks' task names. The default is every `assert` and `failed_when` in the file
#   safe:      variables and registered results that pass the checks
#   stops:     changes to `safe`, each of which must fail a check
#   continues: changes to `safe` that must still pass
# The current host is a, and the play's hosts are a and b.

# Restores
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
  safe: {groups: {postgresql: [a, b], backup: [c]}, __restore_host: a}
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
- file: roles/rabbitmq/tasks/restore.yml
  safe: {__rabbitmq_before: {healthy: true}}
  stops: [{__rabbitmq_before: {healthy: false}}]
- file: roles/offsite/tasks/service.yml
  safe: {__offsite_claim: {stdout: "{}"}}
  stops: [{__offsite_claim: {stdout: '{"redis": {"claim": "held"}}'}}]

# Removal of members
- file: roles/patroni/tasks/scale_in.yml
  safe: {patroni_removed_members: [b], __patroni_parting: [b], __patroni_before: {refused: []}, __patroni_ready: {healthy: true, leader: a}}
  stops: [{__patroni_before: {refused: [too few members]}}, {__patroni_ready: {healthy: false}}, {__patroni_ready: {leader: b}}]
- file: roles/patroni/tasks/retire.yml
  task: is the leader
  safe: {__patroni_cluster: {leader: b}}
  stops: [{__patroni_cluster: {leader: a}}, {__patroni_cluster: {leader: ""}}]
- file: roles/patroni/tasks/rejoin.yml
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
- file: roles/neo4j/tasks/retire.yml
  safe:
    neo4j_members: [a, b]
    __neo4j_left: {stat: {exists: true}}
    __neo4j_standby_status: {holds_lock: true, peer: [b], standby_ready: true}
  stops: [{__neo4j_standby_status: {standby_ready: false}}]
  continues: [{__neo4j_standby_status: {standby_ready: false, holds_lock: false}}]
- file: roles/neo4j/tasks/drain.yml
  safe:
    neo4j_members: [a, b]
    __neo4j_left: {stat: {exists: true}}
    __neo4j_standby_status: {holds_lock: true, peer: [b], standby_ready: true}
  stops: [{__neo4j_standby_status: {standby_ready: false}}]
  continues: [{__neo4j_standby_status: {standby_ready: false, holds_lock: false}}]
- file: roles/neo4j/tasks/standby_leave.yml
  safe: {__neo4j_has_data: true, __neo4j_standby_status: {state: primary}}
  stops: [{__neo4j_has_data: false}, {__neo4j_standby_status: {state: standby}}, {__neo4j_standby_status: {state: waiting}}]

# Restarts
- file: roles/patroni/tasks/restart.yml
  task: cluster is unhealthy
  safe: {__patroni_before: {healthy: true, members: [{name: b, state: stopped}, {name: a, state: running}]}}
  stops: [{__patroni_before: {healthy: false}}]
  continues: [{__patroni_before: {healthy: false, members: [{name: a, state: stopped}]}}]
- file: roles/rabbitmq/tasks/restart.yml
  task: cluster is unhealthy
  safe: {__rabbitmq_before: {healthy: true, node_running: true}}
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
- file: roles/swarm/tasks/step_down.yml
  safe: {__swarm_before: {healthy: true}}
  stops: [{__swarm_before: {healthy: false}}]

# Data of another cluster
- file: roles/patroni/tasks/preflight.yml
  safe: {__patroni_host: {healthy: true, watchdog: false}}
  stops: [{__patroni_host: {healthy: false}}, {patroni_watchdog_mode: required}]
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

# Migrations
- file: playbooks/migrate/force_rollback.yml
  safe: {migration_force_confirm: "true", __migration_failures: {}}
  stops: [{migration_force_confirm: "{{ undef() }}"}, {migration_force_confirm: "false"}, {__migration_failures: {redis: down}}]
- file: playbooks/parts/migrate/tasks/redis/check.yml
  task: rollback is requested
  safe: {__migration_back: true, migration_step: {name: switch}}
  stops: [{migration_step: {name: end}}]
  continues: [{__migration_back: false, migration_step: {name: end}}]
- file: playbooks/parts/migrate/tasks/containers/check.yml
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
