---
# For each role: the settings that it requires, and cases of [changed settings, a part of each expected message].
# The cases in `running` break a rule that needs facts.
agent:
  valid:
    agent_rabbitmq_password: a-secret-of-20-bytes
    agent_redis_password: a-secret-of-20-bytes
  invalid:
    - [{agent_image_artifact_sha256: abc}, but is abc]
    - [{agent_image_source: registry, agent_registry_password: a-secret-of-20-bytes, agent_image: agent}, must include the registry]
    - [{agent_image_source: registry}, agent_registry_password must be set]
    - [{agent_models: [{name: small}, {name: small}]}, must be unique]
    - [{agent_consumer_limits: [{name: shop}]}, shop is not an API consumer]
    - [{agent_consumer_limits: [{name: anonymous}], agent_execution: local}, needs Redis]
    - [{agent_consumer_limits: [{name: shop}], agent_identity_mode: none, hostvars: {a: {gateway_routes: {consumers: [{name: shop}]}}}}, can avoid]
    - [{agent_resume_seconds: 2}, is 2]
    - [{agent_rabbitmq_nodes: []}, must not be empty]
    - [{agent_redis_nodes: []}, must not be empty]
    - [{agent_rabbitmq_password: ""}, must be set]
    - [{agent_redis_password: ""}, must be set]
    - [{agent_identity_mode: signed, groups: {load_balancers: []}}, load_balancers is empty]
    - [{agent_limit_processes: 32}, is 32]
    - [{agent_max_json_depth: 4}, is 4]
    - [{platform_model_deadline_seconds: 15}, is 15]
    - [{agent_stop_grace_seconds: 1}, must exceed]
    - [{agent_minimum_replicas: 0}, but is 0]
    - [{agent_replicas: 9999}, must be between]
alertmanager:
  valid:
    alertmanager_receivers: [{webhook: {url: "https://alerts.example/a-secret-of-20-bytes"}}]
  invalid:
    - [{alertmanager_members: [b]}, "must include a, but is b"]
    - [{alertmanager_receivers: [{webhook: null, url: "https://alerts.example/a-secret-of-20-bytes"}]}, exactly one key]
    - [{alertmanager_receivers: [email]}, exactly one key]
    - [{alertmanager_watchdog: {webhook: null, url: "https://alerts.example/a-secret-of-20-bytes"}}, exactly one key]
    - [{alertmanager_routes: [{matchers: [], receivers: [{webhook: null, url: "https://alerts.example/a-secret-of-20-bytes"}]}]}, exactly one key]
    - [{alertmanager_repeat_hours: 0}, but is 0]
    - [{alertmanager_receivers: [{pigeon: {}}]}, no integration named pigeon]
    - [{alertmanager_routes: [{matchers: [severity], receivers: []}]}, "Invalid: severity"]
    - [{alertmanager_receivers: [{email: {smarthost: mail}}]}, must have a port]
    - [{alertmanager_external_url: alerts}, but is alerts]
application_redis:
  valid:
    application_redis_members: [a, b]
    application_redis_applications: [{state: present, stores: {}}, {state: absent, stores: {redis: {}}}]
  invalid:
    - [{application_redis_members: [b]}, a is not in]
    - [{application_redis_applications: [{state: present, stores: {redis: {}}}]}, has 2 hosts]
    - [{application_redis_down_after_seconds: 1}, at least 5]
artifact:
  valid:
    artifact_name: tool
    artifact_version: "1"
    artifact_sha256: &sum "0000000000000000000000000000000000000000000000000000000000000000"
    artifact_url: "https://files.example/tool"
    artifact_destination: /opt/tool
  invalid:
    - [{artifact_sha256: abc}, 64 hexadecimal]
    - [{artifact_file: a/b}, without a directory]
    - [{artifact_destination: tool}, absolute path]
    - [{artifact_url: "", artifact_file: tool}, no download source]
    - [{artifact_bundle: /nonexistent}, not a file]
    - [{artifact_keep_versions: 0}, is 0]
autoscaler:
  valid:
    autoscaler_rabbitmq_password: a-secret-of-20-bytes
    autoscaler_worker_rules:
      inference: {min_replicas: 1, max_replicas: 4, metrics: [{type: queue_seconds, target: 5, scale_up_threshold: 10, scale_down_threshold: 1}]}
  invalid:
    - [{autoscaler_lock_delay_seconds: 90}, autoscaler_lock_delay_seconds must be]
    - [{autoscaler_lock_ttl_seconds: 5}, autoscaler_lock_ttl_seconds must be]
    - [{autoscaler_interval_seconds: 1}, autoscaler_interval_seconds must be]
    - [{autoscaler_rabbitmq_password: ""}, must be set]
    - [{autoscaler_rabbitmq_urls: []}, must not be empty]
    - [{autoscaler_consul_servers: []}, must not be empty]
    - [{autoscaler_port: 70000}, but is 70000]
    - [{autoscaler_node: a b}, but is a b]
    - [{autoscaler_rules: {web: {}}}, autoscaler_rules.web]
base:
  invalid:
    - [{base_time_servers: ["ntp:123"]}, without ports]
celery:
  valid:
    celery_inference_backend: http
    celery_inference_model: small
  invalid:
    - [{celery_history_writers: 0}, but is 0]
    - [{celery_results_memory_percent: 0}, but is 0]
    - [{celery_results_tenant_memory_percent: 101}, but is 101]
    - [{celery_time_limit_seconds: 0}, but is 0]
    - [{celery_deliveries: 0}, but is 0]
    - [{celery_inference_model: ""}, must be set]
    - [{celery_inference_timeout_seconds: 900}, (900) must be less than]
    - [{celery_rabbitmq_nodes: []}, must not be empty]
    - [{celery_redis_nodes: []}, must not be empty]
    - [{celery_pools: []}, celery_pools, celery_pools]
    - - celery_pools:
          - {name: history, queues: [training]}
          - {name: a, queues: [inference]}
          - {name: b, queues: [health]}
          - {name: c, queues: [processing]}
          - {name: partition, partitions: true}
        celery_history_password: a-secret-of-20-bytes
      - named history
    - [{celery_history_retention_days: -1}, but is -1]
    - [{celery_history_max_disk_percent: 81}, but is 81]
    - - celery_history_max_disk_percent: 4
        celery_history_password: a-secret-of-20-bytes
        celery_history_nodes: ["10.20.0.41:6432"]
        groups: {postgresql: []}
      - has no disk to measure
    - [{celery_model_slots: -1}, but is -1]
    - [{celery_model_slots_concurrency_maximum: 0}, but is 0]
    - [{celery_inference_backend: openai, celery_inference_url: "https://llm.example"}, base URL]
    - [{celery_inference_max_tokens: 0}, but is 0]
    - [{celery_models: [{name: large, url: llm.example}]}, invalid url, not in effect]
    - [{hostvars: {a: {celery_inference_backend: http, celery_models: [{name: large, fallback: typo}]}}}, The fallback of large]
    - - hostvars: {a: {celery_inference_backend: http, celery_models: [{name: large}]}}
        celery_queues: [{name: other, routing_key: other, priority: 1}]
        celery_routes: {"*": other}
        celery_pools: [{name: other, queues: [other]}, {name: partition, partitions: true}]
      - must have a pool for the queue inference
    - [{celery_memory_store: postgresql}, celery_memory_password must be set]
    - [{celery_memory_store: postgresql, celery_memory_password: a-secret-of-20-bytes, celery_memory_nodes: []}, must not be empty]
    - [{celery_memory_store: chroma_to_postgresql, celery_memory_password: a-secret-of-20-bytes}, chroma has no hosts]
chroma:
  invalid:
    - [{chroma_artifact_sha256: abc}, but is abc]
    - [{chroma_port: 8021}, must not be 8021]
    - [{chroma_memory_max_percent: 101}, but is 101]
    - [{chroma_data_directory: data}, but is data]
    - [{chroma_cached_indexes: 1}, but is 1]
    - [{chroma_data_directory: /home/data}, systemd hides]
consul:
  valid:
    platform_consul_management_token: 0f0e0d0c-0b0a-4908-8706-050403020100
    consul_gossip_key: kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk=
  invalid:
    - [{consul_servers: [a, b]}, "odd number of hosts, but has 2 (a, b)"]
    - [{consul_servers: [a], consul_removed_servers: [b, c]}, "at least 3 hosts when b, c"]
    - [{consul_servers: [a, b, x]}, "not in the inventory: x."]
    - [{consul_management_token: top-secret}, must be a UUID]
    - [{consul_gossip_key: top-secret}, consul_gossip_key must be 32]
    - [{consul_autopilot_min_quorum: 5}, consul_autopilot_min_quorum is 5]
    - [{consul_artifact_sha256: abc}, "64 hexadecimal digits, but is abc"]
consul_service:
  valid:
    consul_service_name: web
  invalid:
    - [{consul_service_name: Web}, "DNS label, but is Web"]
    - [{consul_service_id: a/b}, "file name, but is a/b"]
    - [{consul_service_servers: []}, consul_service_servers must not be empty]
envoy:
  invalid:
    - [{envoy_version: 1.39.0}, "64 hexadecimal digits, but is empty"]
    - [{envoy_servers: []}, envoy_servers must not be empty]
    - [{envoy_sidecars: [{service: Web, port: 8080}]}, Rename Web.]
    - [{envoy_sidecars: [{service: web, port: 8080}, {service: web, port: 8081}]}, "unique, but are web, web"]
    - [{envoy_sidecars: [{service: web, port: 70000}]}, "Invalid ports: 70000."]
    - [{envoy_sidecars: [{service: web, port: 21000}]}, "21000, 19000, 21000"]
    - [{envoy_sidecars: [{service: web, port: 8080, entries: [{Name: shop}]}]}, web has an entry for shop]
envoy_gateway:
  invalid:
    - [{envoy_gateway_members: [b]}, envoy_gateway_members (b) must include a]
    - [{envoy_gateway_version: 1.36.2}, "64 hexadecimal digits, but is empty"]
    - [{envoy_gateway_admin_port: 8443}, envoy_gateway_admin_port (8443) must all differ]
    - [{envoy_gateway_open_files_limit: 1024}, (1024) must be more than twice]
    - [{envoy_gateway_drain_seconds: 0}, envoy_gateway_drain_seconds must be]
    - [{envoy_gateway_routes: {routes: [{name: all, service: none}]}}, undefined service]
fabio:
  valid:
    applications: [{name: shop}]
  invalid:
    - [{fabio_artifact_sha256: abc}, "64 hexadecimal digits, but is abc"]
    - [{fabio_ui_port: 9999}, fabio_ui_port (9999)]
    - [{fabio_consul_servers: []}, fabio_consul_servers must not be empty]
    - [{fabio_open_files_limit: 1024}, (1024) must be more than twice]
    - [{fabio_drain_seconds: 0}, fabio_drain_seconds must be]
    - [{fabio_shutdown_seconds: 0}, fabio_shutdown_seconds must be]
    - [{fabio_no_route_status: 200}, "from 400 to 599, but is 200"]
    - [{fabio_version: 1.5.15, fabio_metrics_target: prometheus}, fabio_version is 1.5.15]
    - [{fabio_relay_port: 9999}, also another port]
    - [{fabio_tag_prefix: route-}, is route-]
    - [{fabio_matcher: glob}, is glob]
failover:
  valid:
    failover_client: c
  invalid:
    - [{failover_client: x}, must be a host in the inventory]
    - [{failover_client: a}, is a cluster node]
firewall:
  valid:
    firewall_enabled: true
  invalid:
    - [{firewall_operators: [192.0.2.0/33]}, firewall_operators contains]
    - [{firewall_ssh_sources: []}, firewall_ssh_sources is empty]
flower:
  valid:
    flower_password: a-secret-of-20-bytes
    flower_rabbitmq_password: a-secret-of-20-bytes
  invalid:
    - [{flower_user: "a:b"}, "but is a:b"]
    - [{flower_password: s3cr3t}, at least 12 characters]
    - [{flower_rabbitmq_password: ""}, must not be empty]
    - [{flower_rabbitmq_nodes: []}, must not be empty]
    - [{flower_tasks_maximum: 0}, but is 0]
glusterfs:
  valid:
    glusterfs_members: [a, b, c]
  invalid:
    - [{glusterfs_members: [a, b]}, exactly 3 hosts]
    - [{glusterfs_data_directory: /srv/sutazai-volumes/x}, a directory of its own]
    - [{glusterfs_data_directory: /data}, but is /data]
    - [{glusterfs_ping_timeout_seconds: 1}, but is 1]
    - [{glusterfs_reserve_percent: 0}, but is 0]
  running:
    - [{ansible_facts: {distribution_major_version: "12"}}, needs Debian 13]
grafana:
  valid:
    grafana_admin_password: a-secret-of-20-bytes
  invalid:
    - [{grafana_package_sha256: abc}, but is abc]
    - [{grafana_package_file: grafana.rpm}, but is grafana.rpm]
    - [{grafana_admin_password: s3cr3t}, at least 16 characters]
    - [{grafana_metrics_url: "http://plain"}, "but is http://plain"]
    - [{grafana_alertmanager_url: "http://plain"}, "but is http://plain"]
    - [{grafana_settings: {password: a-secret-of-20-bytes}}, "into a section: password"]
    - [{grafana_settings: {auth: {ldap: {}}}}, must not have a list]
    - [{grafana_package_url: "https://dl.grafana.com/grafana_1.deb"}, must name version]
guard:
  valid:
    guard_name: web
    guard_rules: [{path: /, port: 80}]
  invalid:
    - [{guard_name: Web}, but is Web]
    - [{guard_users: [{name: "a:b", password: top-secret}]}, "users of web: a:b."]
    - [{guard_rules: [{path: api, port: 80}]}, "paths of web: api."]
    - [{guard_rules: [{path: /, port: 80, users: [ann]}]}, "users for web: ann."]
haproxy:
  invalid:
    - [{haproxy_proxy_protocol_sources: [0.0.0.0/0], haproxy_health_notice_seconds: -1}, claim any client address, but is -1]
    - [{haproxy_proxy_protocol_sources: [lb.example.com]}, claim any client address]
    - [{haproxy_acme_names: [api.example.com]}, haproxy_acme_directory_url is, haproxy_acme_email is]
    - - haproxy_acme_names: ["*.example.com"]
        haproxy_acme_directory_url: https://ca.example/dir
        haproxy_acme_email: ops@example.com
        haproxy_redirect_port: 0
        groups: {consul_servers: []}
      - without wildcards
      - haproxy_redirect_port is 0
      - through Consul
    - - platform_edge_url: https://api.example.com
        haproxy_routes: {}
        applications: [{name: shop, routes: {ui: {hosts: [api.example.com], authentication: login}}}]
      - a name of its own
      - has no consumers
    - [{haproxy_members: [b]}, haproxy_members (b) must include a]
    - [{haproxy_gateways: []}, haproxy_gateways must not be empty]
    - [{haproxy_status_port: 443}, "443, 80, 443, 10000"]
    - [{haproxy_client_requests_per_second: 0}, haproxy_client_requests_per_second must be]
    - [{haproxy_key_requests_per_second: 0}, haproxy_key_requests_per_second must be]
    - [{haproxy_drain_seconds: 0}, haproxy_drain_seconds must be]
    - [{haproxy_tcp_frontends: [{name: DB, port: 5432, servers: [{name: a, address: 192.0.2.1, port: 5432}]}]}, Rename DB.]
    - - haproxy_tcp_frontends:
          - {name: db, port: 5432, servers: [{name: a, address: 192.0.2.1, port: 5432}]}
          - {name: db, port: 5433, servers: [{name: a, address: 192.0.2.1, port: 5432}]}
      - "unique, but are db, db"
    - [{haproxy_tcp_frontends: [{name: db, port: 5432, servers: []}]}, Add servers to db.]
    - [{haproxy_tls_cert_file: /etc/edge.key}, but is /etc/edge.key]
    - [{haproxy_cors_origins: ["https://chat.example/"]}, without a path]
    - [{haproxy_traced_percent: 101}, is 101]
jaeger:
  valid:
    jaeger_password: a-secret-of-20-bytes
  invalid:
    - [{jaeger_version: 2.11.0}, but is 2.11.0]
    - [{jaeger_artifact_sha256: abc}, but is abc]
    - [{jaeger_user: a b}, but is a b]
    - [{jaeger_password: s3cr3t}, at least 16 characters]
    - [{jaeger_retention_hours: 0}, but is 0]
    - [{jaeger_memory_bytes: 512}, but is 512]
    - [{jaeger_page_directory: /nonexistent}, but is /nonexistent]
    - [{jaeger_data_directory: /home/data}, systemd hides]
keepalived:
  invalid:
    - [{keepalived_members: [b]}, keepalived_members (b) must include a]
    - [{keepalived_virtual_router_id: 256}, "from 1 to 255, but is 256"]
    - [{keepalived_taken_router_ids: [51]}, must not be in keepalived_taken_router_ids (51)]
    - [{keepalived_advertisement_seconds: 0.05}, "at least 0.1, but is 0.05"]
    - [{platform_vip: 192.0.2.2}, "of a member, but is 192.0.2.2"]
    - [{keepalived_members: "{{ ['a'] * 101 }}"}, but has 101]
    - [{hostvars: {b: {keepalived_virtual_router_id: 52}}}, "has the values 51, 52"]
  running:
    - [{keepalived_interface: ""}, keepalived_interface could not be detected]
kong:
  valid:
    kong_package_url: "https://packages.example.org/kong_3.9.1_amd64.deb"
    kong_package_sha256: *sum
  invalid:
    - [{kong_members: [b]}, kong_members (b) must include a]
    - [{kong_version: 3.10.0}, "3.9 release, but is 3.10.0"]
    - [{kong_package_sha256: abc}, "64 hexadecimal digits, but is abc"]
    - [{kong_package_file: kong.tar.gz}, ".deb file, but is kong.tar.gz"]
    - [{kong_admin_port: 8443}, kong_admin_port (8443) must all differ]
    - [{kong_drain_seconds: 0}, kong_drain_seconds must be]
    - [{kong_traces_rate: 2}, "from 0 to 1, but is 2"]
    - [{kong_routes: {routes: [{name: all, service: none}]}}, undefined service]
llama_server:
  valid:
    llama_server_artifact_sha256: *sum
    llama_server_model_artifact_sha256: *sum
    llama_server_model: small
    llama_server_model_artifact_url: "https://files.example/small.gguf"
    llama_server_version: b1
  invalid:
    - [{llama_server_artifact_sha256: abc}, release page]
    - [{llama_server_model_artifact_sha256: abc}, GGUF]
    - [{llama_server_model_artifact_file: ""}, must not be empty]
    - [{llama_server_model: a b}, only letters]
    - [{llama_server_slots: 0}, but is 0]
    - [{llama_server_context_length: 255}, but is 255]
    - [{llama_server_threads: -1}, but is -1]
    - [{llama_server_memory_max_percent: 101}, but is 101]
    - [{llama_server_prompt_cache_mb: -1}, but is -1]
    - [{llama_server_queue_maximum: -1}, but is -1]
log_shipper:
  invalid:
    - [{log_shipper_stores: []}, must not be empty]
    - [{log_shipper_stores: [logs]}, "Invalid: logs"]
    - [{log_shipper_files: [a.log]}, "Invalid: a.log"]
    - [{log_shipper_queue_bytes: 1}, but is 1]
neo4j:
  valid:
    neo4j_password: a-secret-of-20-bytes
  invalid:
    - [{neo4j_artifact_sha256: abc}, but is abc]
    - [{neo4j_version: 5.25.0}, but is 5.25.0]
    - [{neo4j_version: 2025.01.0}, but is 2025.01.0]
    - [{neo4j_password: s3cr3t}, at least 16 characters]
    - [{neo4j_heap_mb: 255}, but is 255]
    - [{neo4j_cache_mb: 15}, but is 15]
    - [{neo4j_port: 7690}, must not be 7690]
    - [{neo4j_https_port: 7474}, or 7474]
    - [{neo4j_data_directory: /a b}, but is /a b]
    - [{neo4j_members: [a, b, c]}, one or two hosts with Community Edition]
    - [{neo4j_standby_lease_seconds: 9}, but is 9]
    - [{neo4j_standby_max_lag_seconds: 1}, but is 1]
    - [{neo4j_edition: enterprise}, neo4j_licence must be]
    - [{neo4j_edition: enterprise, neo4j_licence: evaluation, neo4j_members: [a, b]}, one or three hosts]
    - [{neo4j_members: [a, b], neo4j_register_service: false}, must be true]
    - [{neo4j_members: [a, b], neo4j_settings: {server.http.enabled: false}}, must not set]
    - [{neo4j_members: [a, b], neo4j_standby_port: 7687}, must differ]
    - [{neo4j_data_directory: /home/data}, systemd hides]
  running:
    - [{neo4j_heap_mb: 8192}, "the host's memory (8192 MiB)"]
offsite:
  valid:
    platform_backup_bucket: "https://s3.example/backups"
  invalid:
    - [{offsite_bucket: "https://key:top-secret@s3.example/backups"}, not the HTTPS URL]
    - [{offsite_bucket: "https://s3 example/backups"}, not the HTTPS URL]
    - [{offsite_ca_file: /nonexistent}, no such file]
    - [{offsite_keep_daily: 0}, is 0]
    - [{offsite_interval_seconds: 29}, is 29]
    - [{offsite_drill_directory: /root/drill}, systemd hides]
ollama:
  valid:
    ollama_models: [{name: small, file: small.gguf, sha256: *sum}]
  invalid:
    - [{ollama_artifact_sha256: abc}, but is abc]
    - [{ollama_models: []}, must not be empty]
    - [{ollama_models: [{name: Small, file: small.gguf, sha256: *sum}]}, "Invalid: Small"]
    - [{ollama_models: [{name: small, file: small.gguf, sha256: *sum}, {name: small, file: small.gguf, sha256: *sum}]}, unique names]
    - [{ollama_models: [{name: small, sha256: *sum}]}, "Missing for: small"]
    - [{ollama_models: [{name: small, file: small.gguf, sha256: abc}]}, "for each file. Invalid: small"]
    - [{ollama_parallel: -1}, but is -1]
    - [{ollama_parallel_maximum: -1}, but is -1]
    - [{ollama_queue_maximum: -1}, but is -1]
    - [{ollama_context_length: 255}, but is 255]
    - [{ollama_memory_percent: 0}, but is 0]
    - [{ollama_memory_max_percent: 0}, but is 0]
    - [{ollama_environment: {a b: c}}, but has a b]
    - [{ollama_environment: {HOME: /}}, must not contain HOME]
    - [{ollama_data_directory: /home/data}, systemd hides]
otel_collector:
  valid:
    otel_collector_password: a-secret-of-20-bytes
  invalid:
    - [{otel_collector_version: 0.164.0}, but is 0.164.0]
    - [{otel_collector_artifact_sha256: abc}, but is abc]
    - [{otel_collector_user: ""}, but is empty]
    - [{otel_collector_password: s3cr3t}, at least 16 characters]
    - [{otel_collector_destinations: []}, must not be empty]
    - [{otel_collector_destinations: ["http://plain"]}, "Invalid: http://plain"]
    - [{otel_collector_queue_bytes: 512}, but is 512]
    - [{otel_collector_memory_bytes: 512}, but is 512]
    - [{otel_collector_data_directory: /home/data}, systemd hides]
patroni:
  invalid:
    - [{patroni_members: [b, c]}, a is not in]
    - [{patroni_ttl_seconds: 15, patroni_loop_wait_seconds: 5, patroni_retry_timeout_seconds: 5}, is 15]
    - [{patroni_retry_timeout_seconds: 2}, is 2]
    - [{patroni_consul_servers: [consul-1], patroni_consul_url: "https://localhost:8501"}, must have the form]
    - [{patroni_loop_wait_seconds: 60}, must not exceed]
    - [{patroni_members: [a], patroni_removed_members: [b], patroni_synchronous_mode_strict: false}, Cannot remove b]
    - [{patroni_members: [a], patroni_synchronous_mode_strict: true}, has no replica]
    - [{patroni_locale: de_DE.ISO-8859-1}, not a UTF-8 locale]
    - [{patroni_extra_locales: [de_DE.ISO-8859-1]}, List only locales]
    - [{patroni_hba: [all]}, invalid lines]
pgbackrest:
  invalid:
    - [{pgbackrest_max_disk_percent: 81}, but is 81]
    - [{pgbackrest_members: [b], pgbackrest_repository_hosts: [c]}, neither a member]
    - [{pgbackrest_repository_hosts: [a]}, The only repository]
    - [{pgbackrest_full_schedule: ""}, is empty]
    - [{pgbackrest_retention_full: 0}, is 0]
    - [{pgbackrest_retention_diff: 0}, is 0]
    - [{pgbackrest_repository_directory: /home/backups}, systemd hides]
    - [{pgbackrest_postgresql_data_directory: /home/data}, systemd hides]
pgbouncer:
  invalid:
    - [{pgbouncer_members: [b]}, a is not in]
    - [{pgbouncer_max_database_connections: 1000}, is 1000]
    - [{pgbouncer_open_files_limit: 1024}, is 1024]
    - [{pgbouncer_service_rw: Main}, DNS labels]
pki:
  invalid:
    - [{pki_renew_before_days: 365}, is 365]
    - [{pki_certificate_validity_days: 3650}, outlive the CA]
    - [{pki_edge_names: [a b]}, a b]
prometheus:
  valid:
    prometheus_password: a-secret-of-20-bytes
  invalid:
    - [{prometheus_retention_max_disk_percent: 81}, but is 81]
    - [{prometheus_members: [b]}, "must include a, but is b"]
    - [{prometheus_user: "a:b"}, "but is a:b"]
    - [{prometheus_password: s3cr3t}, at least 16 characters]
    - [{prometheus_password: a-secret-of-20-bytesa-secret-of-20-bytesa-secret-of-20-bytesa-secret-of-20-bytes}, 72 bytes]
    - [{prometheus_interval_seconds: 4}, but is 4]
    - [{prometheus_interval_seconds: 61}, but is 61]
    - [{prometheus_retention_days: 0}, but is 0]
    - [{prometheus_external_url: metrics}, but is metrics]
    - [{prometheus_probe_urls: [api]}, "Invalid: api"]
    - [{prometheus_extra_jobs: [{consul_sd_configs: []}]}, must not use]
    - [{prometheus_data_directory: /home/data}, systemd hides]
  running:
    - [{prometheus_retention_max_bytes: 1099511627776}, 90% of the file system]
qdrant:
  valid:
    qdrant_password: a-secret-of-20-bytes
  invalid:
    - [{qdrant_artifact_sha256: abc}, but is abc]
    - [{qdrant_password: s3cr3t}, at least 16 characters]
    - [{qdrant_members: [a, b]}, "but is a, b"]
    - [{qdrant_founder: d}, but is d]
    - [{qdrant_replicas: 4}, but is 4]
    - [{qdrant_memory_max_percent: 0}, but is 0]
    - [{qdrant_alternate_password: s3cr3t}, at least 16]
    - [{qdrant_write_consistency_factor: 0}, but is 0]
    - [{qdrant_data_directory: /home/data}, systemd hides]
rabbitmq:
  invalid:
    - [{rabbitmq_members: [b]}, Add the host]
    - [{rabbitmq_members: [a, b]}, has 2 nodes]
    - [{rabbitmq_members: [a, a, b]}, same short host name]
    - [{rabbitmq_plugins: [rabbitmq_consistent_hash_exchange]}, lacks rabbitmq_management]
    - [{rabbitmq_plugins: [rabbitmq_management], rabbitmq_topology: {partitions: [{name: work}]}}, has partitions]
    - [{rabbitmq_dead_letters_max_bytes: -1}, is -1]
    - [{rabbitmq_dead_letters_max_messages: -1}, is -1]
    - [{rabbitmq_dead_letters_expiry_seconds: -1}, is -1]
redis:
  valid:
    redis_mode: sentinel
    redis_sentinel_password: a-secret-of-20-bytes
    redis_application_password: a-secret-of-20-bytes
  invalid:
    - [{redis_backup_max_disk_percent: 81}, but is 81]
    - [{redis_maxmemory_bytes: 2}, redis_maxmemory_bytes must be]
    - [{redis_members: [b]}, a is not in]
    - [{redis_admin_user: default}, must be unique]
    - [{redis_admin_user: a b}, "user name: a b"]
    - [{redis_members: [a, b]}, has 2 hosts]
    - [{redis_min_replicas_to_write: 3}, is 3]
    - [{redis_sentinel_password: s3cr3t}, shorter than 16]
redis_copier:
  valid:
    redis_copier_source: "192.0.2.9:6379"
    redis_copier_password: a-secret-of-20-bytes
    redis_copier_clients: [shop]
  invalid:
    - [{redis_copier_large_seconds: 0}, redis_copier_large_seconds must be]
    - [{redis_copier_large_bytes: 0}, redis_copier_large_bytes must be]
    - [{redis_copier_source: old}, "host:port"]
    - [{redis_copier_nodes: []}, is empty]
    - [{redis_copier_password: ""}, is empty]
    - [{redis_copier_clients: []}, is empty]
    - [{redis_copier_application: shop}, an entry in applications]
    - [{redis_copier_application: shop, redis_copier_databases: {"0": a}}, an entry in applications, has prefixes]
    - [{redis_copier_leave: [all]}, Write each entry]
    - [{redis_copier_databases: {}}, is empty]
    - [{redis_copier_databases: {x: a}}, not a database number]
    - [{redis_copier_databases: {"0": ""}}, contains braces]
    - [{redis_copier_databases: {"0": a, "1": a}}, duplicate prefixes]
registrar:
  invalid:
    - [{registrar_interval_seconds: 0}, registrar_interval_seconds must be]
    - [{registrar_services: []}, must not be empty]
    - [{registrar_services: [web, Shop]}, "Invalid: Shop"]
    - [{registrar_consul_servers: []}, must not be empty]
    - [{registrar_address: ""}, must not be empty]
registry:
  valid:
    registry_password: a-secret-of-20-bytes
  invalid:
    - [{registry_user: "a:b"}, "but is a:b"]
    - [{registry_password: s3cr3t}, at least 16 characters]
    - [{registry_password: a-secret-of-20-bytesa-secret-of-20-bytesa-secret-of-20-bytesa-secret-of-20-bytes}, 72 bytes]
    - [{registry_publish_port: 5000}, both are 5000]
    - [{registry_images: [{name: web, artifact_file: web.tar, artifact_sha256: *sum}]}, "repository:tag"]
    - [{registry_images: [{name: "web:1", artifact_file: web.tar, artifact_sha256: ""}]}, "sha256sum. Invalid: web:1"]
    - - registry_images: [{name: "web:1", artifact_file: web.tar, artifact_sha256: *sum}, {name: "web:2", artifact_file: web.tar, artifact_sha256: *sum}]
      - "web:1, web:2"
    - [{registry_data_directory: /home/data}, systemd hides]
runtime:
  invalid:
    - [{runtime_artifact_sha256: abc}, but is abc]
    - [{runtime_artifact_url: "https://files.example/runtime.tar"}, requires runtime_artifact_sha256]
    - [{runtime_version: "9.0"}, but is 9.0]
    - [{runtime_keep_versions: 0}, but is 0]
  running:
    - [{ansible_facts: {architecture: aarch64}}, must be an archive for]
swarm:
  invalid:
    - [{swarm_address_pool_prefix: 33}, swarm_address_pool_prefix must be]
    - [{swarm_managers: [b], swarm_workers: []}, a must be in]
    - [{swarm_managers: [a, b]}, but has 2]
    - [{swarm_workers: [a]}, must not be in both]
    - [{swarm_heartbeat_seconds: 5000}, swarm_heartbeat_seconds is 5000]
victorialogs:
  valid:
    victorialogs_password: a-secret-of-20-bytes
  invalid:
    - [{victorialogs_retention_max_disk_percent: 81}, but is 81]
    - [{victorialogs_artifact_sha256: abc}, but is abc]
    - [{victorialogs_user: a b}, but is a b]
    - [{victorialogs_password: s3cr3t}, at least 16]
    - [{victorialogs_retention_days: 0}, but is 0]
    - [{victorialogs_retention_max_bytes: 1}, but is 1]
    - [{victorialogs_cache_bytes: 1}, but is 1]
    - [{victorialogs_data_directory: /home/data}, systemd hides]
victoriametrics:
  valid:
    victoriametrics_password: a-secret-of-20-bytes
  invalid:
    - [{victoriametrics_artifact_sha256: abc}, but is abc]
    - [{victoriametrics_user: a b}, but is a b]
    - [{victoriametrics_password: s3cr3t}, at least 16 characters]
    - [{victoriametrics_retention_days: 0}, but is 0]
    - [{victoriametrics_cache_bytes: 512}, but is 512]
    - [{victoriametrics_data_directory: /home/data}, systemd hides]
  running:
    - [{victoriametrics_retention_days: 10000000}, Shorten the retention]
