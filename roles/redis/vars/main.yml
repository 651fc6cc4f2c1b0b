---
__redis_unit: redis-server
__redis_packages: [redis-server, redis-tools, python3-redis]
__redis_configuration: /etc/redis/redis.conf
__redis_acl_file: /etc/redis/users.acl
__redis_replication_file: /etc/redis/replication.conf
__redis_data_directory: /var/lib/redis
__redis_credentials_file: /etc/redis/admin.env
__redis_backup_directory: /var/backups/redis
__redis_backup_password_file: /etc/redis/replication.password
__redis_socket: /run/redis/redis-server.sock
__redis_user: redis
__redis_group: redis
__redis_reload_script: "{{ redis_tls_reload_directory }}/redis"
__redis_hand_over_script: /usr/local/lib/sutazai/redis-hand-over
__redis_boot_delay_script: /usr/local/lib/sutazai/redis-boot-delay
__redis_files:
  - path: "{{ __redis_configuration }}"
    content: "{{ lookup('sutazai.platform.template', 'redis.conf.j2') }}"
    owner: "{{ __redis_user }}"
    group: "{{ __redis_group }}"
    mode: "0640"
  # Renewed certificates and changed users are read without a restart.
  - path: "{{ __redis_reload_script }}"
    content: "{{ lookup('sutazai.platform.template', 'reload.sh.j2') }}"
    mode: "0755"
  - {path: /usr/local/lib/sutazai, state: directory, mode: "0755"}
  - path: "{{ __redis_boot_delay_script }}"
    content: "{{ lookup('sutazai.platform.template', 'redis-boot-delay.sh.j2') }}"
    mode: "0755"
__redis_cluster_files:
  - path: "{{ __redis_hand_over_script }}"
    content: "{{ lookup('sutazai.platform.template', 'redis-hand-over.sh.j2') }}"
    mode: "0755"
# What a node signs in with at its master, and who may sign in here, with which password: what rotate.yml and rotate_accept.yml change.
__redis_replication_files:
  - path: "{{ __redis_replication_file }}"
    content: "{{ lookup('sutazai.platform.template', 'replication.conf.j2') }}"
    owner: "{{ __redis_user }}"
    group: "{{ __redis_group }}"
    mode: "0640"
  # Backups sign in as a replica does.
  - path: "{{ __redis_backup_password_file }}"
    content: "{{ redis_replication_password }}"
    owner: "{{ __redis_user }}"
    group: "{{ __redis_group }}"
    mode: "0600"
__redis_user_files:
  - path: "{{ __redis_credentials_file }}.next"
    content: "{{ lookup('sutazai.platform.template', 'admin.env.j2') }}"
    mode: "0600"
  - path: "{{ __redis_acl_file }}"
    content: "{{ lookup('sutazai.platform.template', 'users.acl.j2') }}"
    owner: "{{ __redis_user }}"
    group: "{{ __redis_group }}"
    mode: "0640"
# After a successful reload: until then the running Redis may know only the older password, which is still in this file.
__redis_credentials_files:
  - path: "{{ __redis_credentials_file }}"
    content: "{{ lookup('sutazai.platform.template', 'admin.env.j2') }}"
    mode: "0600"
# The agents' own user, from their inventory variables. An entry in redis_users takes precedence.
__redis_agent_users: >-
  {{ [__redis_agent] if __redis_agent.password and __redis_agent.name not in ['application'] + redis_users | map(attribute='name') | list else [] }}
__redis_agent:
  name: "{{ groups['swarm_managers'] | default([]) | map('extract', hostvars, 'agent_redis_user') | select('defined') | first | default('application') }}"
  password: "{{ groups['swarm_managers'] | default([]) | map('extract', hostvars, 'agent_redis_password') | select('defined') | first | default('') }}"
  previous_password: "{{ redis_previous_agent_password }}"
  keys: ["task:*"]
  channels: ["updates:answers:*"]
  commands: "{{ __redis_agent_commands + __redis_agent_mode_commands[redis_mode] }}"
  sentinel_rules: -@all +sentinel|masters
# Rules in parentheses are selectors: their commands apply only to their own keys and channels.
__redis_agent_commands:
  - +get +lrange +smembers +del +subscribe +ping
  - (~tenant:*:unfinished +eval +time +zadd +zrem +zcard +zscore +zremrangebyscore +expire)
  - (~usage:{*}:* +eval +time +zadd +zrem +zcard +zscore +zremrangebyscore +expire +hget +hset +hincrby +hdel)
  - (~task:*:unrecorded +eval +time +hgetall +info +cluster|info)
  - (~usage:counters +eval +hgetall +del)
  - (~usage:stopped +smembers)
  - (~task:*:client +eval +get +set)
  - (+publish +subscribe &updates:heartbeats:agents)
__redis_agent_mode_commands:
  cluster: [+cluster|slots, +command, +asking, +wait]
  # With PUBLISH on other channels, an agent could send a forged result to another agent.
  sentinel: [+wait, (+publish &updates:replicated)]
# What tasks/verify.yml signs in with. While the administrator's password is being changed, some nodes know only the older one.
__redis_sign_in_password: "{{ redis_admin_password }}"
# Membership comes from inventory variables alone, so that --limit changes nothing about it.
__redis_nodes: "{{ redis_members | map('extract', __redis_node_of) | list }}"
__redis_removed_nodes: "{{ redis_removed_members | map('extract', __redis_node_of) | list }}"
__redis_node_of: >-
  {%- set nodes = {} -%}
  {%- for member in redis_members + redis_removed_members -%}
  {%- set _ = nodes.update({member: {
        'name': member,
        'host': hostvars[member].redis_address | default(hostvars[member].platform_address),
        'port': redis_port | int,
        'failure_domain': hostvars[member].redis_failure_domain | default(member)}}) -%}
  {%- endfor -%}
  {{ nodes }}
# The arguments with which the Redis modules connect.
__redis_connection: &connection
  nodes: "{{ __redis_nodes }}"
  username: "{{ redis_admin_user }}"
  password: "{{ redis_admin_password }}"
  ca_file: "{{ redis_tls_ca_file }}"
  cert_file: "{{ redis_tls_cert_file }}"
  key_file: "{{ redis_tls_key_file }}"
__redis_sentinel_connection:
  <<: *connection
  sentinel_port: "{{ redis_sentinel_port }}"
  master_name: "{{ redis_sentinel_master_name }}"
# In check mode, where Redis doesn't run yet on a member, the cluster isn't what it will be.
__redis_absent: >-
  {{ ansible_check_mode and redis_members | map('extract', hostvars) | map(attribute='__redis_service', default={})
     | selectattr('started', 'defined') | selectattr('started') | list | length > 0 }}
# What `export` reads: setting of Redis -> variable of this role.
__redis_exported:
  port: tls-port
  maxmemory_bytes: maxmemory
  maxmemory_policy: maxmemory-policy
  appendonly: appendonly
  appendfsync: appendfsync
  node_timeout_milliseconds: cluster-node-timeout
  require_full_coverage: cluster-require-full-coverage
  replica_validity_factor: cluster-replica-validity-factor
  migration_barrier: cluster-migration-barrier
  allow_replica_migration: cluster-allow-replica-migration
  min_replicas_to_write: min-replicas-to-write
  min_replicas_max_lag_seconds: min-replicas-max-lag
  replication_backlog_bytes: repl-backlog-size
  max_clients: maxclients
  client_timeout_seconds: timeout
  log_level: loglevel
  slow_log_microseconds: slowlog-log-slower-than
__redis_exported_here: >-
  {{ __redis_exported if redis_mode == 'cluster' else
     __redis_exported | dict2items | rejectattr('value', 'match', '^cluster-') | items2dict }}
__redis_containers: [container, docker, lxc, podman, systemd-nspawn, containerd]
# From what tasks/preflight.yml or export.yml has registered.
__redis_memory_limit_bytes: "{{ redis_maxmemory_bytes | int or (__redis_host.memory_bytes * redis_memory_percent | int // 100) }}"
__redis_restore_upload: "{{ redis_restore_from is match('/') }}"
__redis_restore_staging: "{{ __redis_backup_directory }}/restoring"
# Those of the plan that this member loads.
__redis_restore_mine: "{{ __redis_restore_plan | selectattr('on', 'equalto', inventory_hostname) | list }}"

# Sentinel mode: the unit and files of the sentinel, and the files that Redis and the sentinel write themselves.
__redis_running: "{{ __redis_data_directory }}/running.conf"
__redis_start_script: /usr/local/lib/sutazai/redis-start
__redis_sentinel_unit: redis-sentinel
__redis_sentinel_packages: [redis-sentinel]
__redis_sentinel_configuration: /etc/redis/sentinel.conf
__redis_sentinel_master_configuration: /etc/redis/sentinel-master.conf
__redis_sentinel_acl_file: /etc/redis/sentinel-users.acl
__redis_sentinel_credentials_file: /etc/redis/sentinel.env
__redis_sentinel_directory: /var/lib/redis-sentinel
__redis_sentinel_running: "{{ __redis_sentinel_directory }}/sentinel.conf"
__redis_sentinel_socket: /run/sentinel/redis-sentinel.sock
__redis_sentinel_start_script: /usr/local/lib/sutazai/redis-sentinel-start
__redis_sentinel_reload_script: /usr/local/lib/sutazai/redis-sentinel-reload
__redis_sentinel_renew_script: "{{ redis_tls_reload_directory }}/redis-sentinel"
__redis_role_unit: redis-role
__redis_role_script: /usr/local/lib/sutazai/redis-role
__redis_role_settings_file: /etc/redis/redis-role.json
__redis_role_password_file: /etc/redis/sentinel.password
__redis_role_settings:
  redis_socket: "{{ __redis_socket }}"
  sentinel_socket: "{{ __redis_sentinel_socket }}"
  master_name: "{{ redis_sentinel_master_name }}"
  user: "{{ redis_sentinel_user }}"
  password_file: "{{ __redis_role_password_file }}"
  other_members: "{{ (__redis_nodes + __redis_removed_nodes) | map(attribute='host') | reject('equalto', redis_address) | list }}"
# What tasks/sentinel/rotate.yml and rotate_accept.yml change.
__redis_sentinel_login_files:
  - path: "{{ __redis_sentinel_credentials_file }}"
    content: "REDISCLI_AUTH={{ redis_sentinel_password | quote }}"
    mode: "0600"
  - path: "{{ __redis_sentinel_configuration }}"
    content: "{{ lookup('sutazai.platform.template', 'redis-sentinel.conf.j2') }}"
    owner: "{{ __redis_user }}"
    group: "{{ __redis_group }}"
    mode: "0640"
  - path: "{{ __redis_sentinel_master_configuration }}"
    content: "{{ lookup('sutazai.platform.template', 'redis-sentinel-master.conf.j2') }}"
    owner: "{{ __redis_user }}"
    group: "{{ __redis_group }}"
    mode: "0640"
  - path: "{{ __redis_role_password_file }}"
    content: "{{ redis_sentinel_password }}"
    owner: "{{ __redis_user }}"
    mode: "0600"
__redis_sentinel_user_files:
  - path: "{{ __redis_sentinel_acl_file }}"
    content: "{{ lookup('sutazai.platform.template', 'sentinel-users.acl.j2') }}"
    owner: "{{ __redis_user }}"
    group: "{{ __redis_group }}"
    mode: "0640"
# What sentinels do at servers, at each other, and what clients ask them. Redis refuses to start over a command that it doesn't know, and 7.0
# (Debian 12) knows no CLIENT SETINFO; clients go on without it.
__redis_sentinel_server_rules: >-
  +multi +slaveof +ping +exec +subscribe +config|rewrite +role +publish +info +client|setname +client|kill +script|kill
__redis_sentinel_rules: "+ping +publish +client|setname +sentinel|is-master-down-by-addr +sentinel|get-master-addr-by-name"
__redis_sentinel_client_rules: >-
  +ping +hello +role +command +client|setname +client|id +client|getname +subscribe +psubscribe +unsubscribe +punsubscribe
  +sentinel|get-master-addr-by-name +sentinel|master +sentinel|masters +sentinel|myid +sentinel|replicas +sentinel|sentinels +sentinel|slaves
# Whether a restart is due of the server itself, and not only of the sentinel beside it.
__redis_restart_server: "{{ (__redis_service | default({})).restart_needed | default(true) }}"
# After sentinel/spare.yml, the reasons why Redis is unavailable without redis_spared_member.
__redis_spare_missing: >-
  {{ (['the servers and sentinels disagree about the master'] if __redis_spare.masters | default([]) != [__redis_spare.master | default('')] else [])
     + __redis_spare.unavailable_members | default({}) | dict2items | rejectattr('key', 'eq', redis_spared_member) | map(attribute='value') | list }}

# Where Prometheus finds its metrics.
__redis_metrics_port: 9121
__redis_metrics: "{{ {'metrics_port': __redis_metrics_port | string} if redis_metrics_password else {} }}"
