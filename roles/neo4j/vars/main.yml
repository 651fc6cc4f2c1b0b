---
__neo4j_user: neo4j
# Neo4j 5 runs with these two releases of Java, and no others.
__neo4j_java: "openjdk-{{ {'12': 17}.get(ansible_facts['distribution_major_version'] | default('13'), 21) }}-jre-headless"
__neo4j_library: /usr/local/lib/sutazai/neo4j
__neo4j_configuration: /etc/sutazai/neo4j
__neo4j_settings_file: "{{ __neo4j_configuration }}/neo4j.conf"
__neo4j_unit: /etc/systemd/system/neo4j.service
__neo4j_guard: sutazai-guard-neo4j
__neo4j_backup_directory: /var/backups/neo4j
__neo4j_backup_drop_in: /etc/systemd/system/neo4j-backup.service.d/start-neo4j.conf
__neo4j_admin: /usr/local/sbin/neo4j-admin
__neo4j_restore_staging: "{{ neo4j_data_directory }}/restore"
__neo4j_restore_upload: "{{ neo4j_restore_from is match('/') }}"
# As the official container images check them.
__neo4j_checksums:
  neo4j-community-5.26.34-unix.tar.gz: a7dff070b505b1df7508df50b13bf15fe523cf7e0d2e344618e88be61b01a9eb
__neo4j_host: "{{ '[' ~ neo4j_address ~ ']' if ':' in neo4j_address else neo4j_address }}"
__neo4j_local_port: 7690
__neo4j_local_http_port: 7474
__neo4j_url: "https://{{ __neo4j_host }}:{{ neo4j_https_port }}"
__neo4j_query: /db/neo4j/tx/commit
__neo4j_settings: "{{ __neo4j_own_settings | combine(__neo4j_cluster_settings if __neo4j_clustered else {}, neo4j_settings) }}"
__neo4j_clustered: "{{ neo4j_members | length > 1 }}"
__neo4j_others: "{{ neo4j_members | reject('equalto', inventory_hostname) }}"
__neo4j_certificates: /run/neo4j-certificates
__neo4j_certificates_script: "{{ __neo4j_configuration }}/cluster-certificates"
# Members read certificates only when they start.
__neo4j_read_at_start: >-
  {{ [__neo4j_library, __neo4j_settings_file, __neo4j_unit] + ([neo4j_tls_cert_file, neo4j_tls_ca_file] if __neo4j_clustered else []) }}
__neo4j_java_options: >-
  -XX:+UseG1GC -XX:+ExitOnOutOfMemoryError -XX:-OmitStackTraceInFastThrow -XX:+AlwaysPreTouch -XX:+DisableExplicitGC
  -Dio.netty.tryReflectionSetAccessible=true
  --add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/java.io=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED
__neo4j_cluster_settings:
  server.default_advertised_address: "{{ platform_address }}"
  # Drivers choose a member by themselves.
  server.bolt.advertised_address: "{{ __neo4j_host }}:{{ neo4j_port }}"
  server.cluster.listen_address: "{{ platform_address }}:6000"
  server.cluster.raft.listen_address: "{{ platform_address }}:7000"
  server.routing.listen_address: "{{ platform_address }}:7688"
  dbms.cluster.discovery.version: V2_ONLY
  dbms.cluster.discovery.v2.endpoints: "{{ neo4j_members | sort | map('extract', hostvars, 'platform_address') | join(':6000,') }}:6000"
  initial.dbms.default_primaries_count: 3
  # It says who leads and who votes. Consul asks for it.
  dbms.security.cluster_status_auth_enabled: false
  dbms.ssl.policy.cluster.enabled: true
  dbms.ssl.policy.cluster.base_directory: "{{ __neo4j_certificates }}"
  dbms.ssl.policy.cluster.client_auth: REQUIRE
__neo4j_cluster_files:
  - {path: "{{ __neo4j_certificates_script }}", content: "{{ lookup('sutazai.platform.template', 'cluster-certificates.j2') }}", mode: "0755"}
__neo4j_own_settings:
  server.directories.data: "{{ neo4j_data_directory }}/data"
  server.directories.transaction.logs.root: "{{ neo4j_data_directory }}/data/transactions"
  server.directories.dumps.root: "{{ neo4j_data_directory }}/dumps"
  server.directories.import: "{{ neo4j_data_directory }}/import"
  server.directories.plugins: "{{ neo4j_data_directory }}/plugins"
  server.directories.licenses: "{{ neo4j_data_directory }}/licenses"
  server.directories.logs: "{{ neo4j_data_directory }}/logs"
  server.directories.run: "{{ neo4j_data_directory }}/run"
  server.directories.lib: "{{ __neo4j_library }}"
  # HAProxy has TLS, and gives what comes on.
  server.bolt.enabled: true
  server.bolt.listen_address: "127.0.0.1:{{ __neo4j_local_port }}"
  server.bolt.advertised_address: "{{ neo4j_service }}.service.consul:{{ neo4j_port }}"
  server.http.enabled: true
  server.http.listen_address: "127.0.0.1:{{ __neo4j_local_http_port }}"
  server.https.enabled: false
  server.memory.heap.initial_size: "{{ neo4j_heap_mb | int }}m"
  server.memory.heap.max_size: "{{ neo4j_heap_mb | int }}m"
  server.memory.pagecache.size: "{{ neo4j_cache_mb | int }}m"
  # A query that wants more is ended, not the server.
  dbms.memory.transaction.total.max: "{{ neo4j_heap_mb | int * 7 // 10 }}m"
  db.tx_log.rotation.retention_policy: 2 days 2G
  db.tx_log.preallocate: false
  dbms.usage_report.enabled: false
  client.allow_telemetry: false
__neo4j_front_settings: "{{ lookup('sutazai.platform.template', 'bolt.cfg.j2') }}"
__neo4j_files:
  - {path: "{{ __neo4j_configuration }}", state: directory, mode: "0755"}
  - {path: "{{ __neo4j_settings_file }}", content: "{{ lookup('sutazai.platform.template', 'neo4j.conf.j2') }}"}
  - {path: "{{ neo4j_data_directory }}", state: directory, owner: "{{ __neo4j_user }}", group: "{{ __neo4j_user }}", mode: "0750"}
  - {path: "{{ __neo4j_admin }}", content: "{{ lookup('sutazai.platform.template', 'neo4j-admin.j2') }}", mode: "0755"}
  - {path: "{{ __neo4j_unit }}", content: "{{ lookup('sutazai.platform.template', 'neo4j.service.j2') }}"}
  - {path: "{{ __neo4j_backup_drop_in | dirname }}", state: directory, mode: "0755"}
  - {path: "{{ __neo4j_backup_drop_in }}", content: "{{ lookup('sutazai.platform.template', 'start-neo4j.conf.j2') }}"}
# Read on first use if neo4j_artifact_sha256 is empty.
__neo4j_checksum_url: "https://dist.neo4j.org/{{ neo4j_artifact_file }}.sha256"
