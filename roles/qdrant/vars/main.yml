---
__qdrant_user: qdrant
__qdrant_binary: /usr/local/bin/qdrant
__qdrant_settings_file: /etc/sutazai/qdrant/qdrant.yaml
__qdrant_unit: /etc/systemd/system/qdrant.service
__qdrant_architecture: "{{ {'aarch64': 'aarch64'}.get(ansible_facts['architecture'] | default('x86_64'), 'x86_64') }}"
__qdrant_url: "https://{{ '[' ~ qdrant_address ~ ']' if ':' in qdrant_address else qdrant_address }}:{{ qdrant_port }}"
# How others of the cluster reach each member.
__qdrant_peers: >-
  {%- set found = {} -%}
  {%- for host in qdrant_members -%}
  {%- set address = hostvars[host].platform_address -%}
  {%- set _ = found.update({host: 'https://' ~ ('[' ~ address ~ ']' if ':' in address else address) ~ ':' ~ qdrant_cluster_port}) -%}
  {%- endfor -%}
  {{ found }}
__qdrant_members: >-
  {%- set found = [] -%}
  {%- for host in qdrant_members -%}
  {%- set address = qdrant_address if host == inventory_hostname else hostvars[host].qdrant_address | default(hostvars[host].platform_address) -%}
  {%- set url = 'https://' ~ ('[' ~ address ~ ']' if ':' in address else address) ~ ':' ~ qdrant_port -%}
  {%- set _ = found.append({'name': host, 'url': url, 'peer_uri': __qdrant_peers[host]}) -%}
  {%- endfor -%}
  {{ found }}
# The bootstrap node comes first.
__qdrant_other_members: "{{ ([qdrant_founder] + qdrant_members) | unique | reject('eq', inventory_hostname) | list }}"
# A separate file, because a change of the bootstrap peer needs no restart.
__qdrant_bootstrap_file: /etc/sutazai/qdrant/bootstrap.env
# For gRPC and peer traffic, Qdrant reads these files only at startup.
__qdrant_tls_files: ["{{ qdrant_tls_cert_file }}", "{{ qdrant_tls_ca_file }}"]
__qdrant_settings:
  log_level: INFO
  telemetry_disabled: true
  storage:
    storage_path: "{{ qdrant_data_directory }}/storage"
    snapshots_path: "{{ qdrant_data_directory }}/snapshots"
    collection:
      replication_factor: "{{ qdrant_replicas | int }}"
      write_consistency_factor: "{{ qdrant_write_consistency_factor | int }}"
  service:
    host: "{{ qdrant_address }}"
    http_port: "{{ qdrant_port | int }}"
    grpc_port: "{{ qdrant_grpc_port | int }}"
    enable_cors: false
    enable_tls: true
    api_key: "{{ qdrant_password }}"
    alt_api_key: "{{ qdrant_alternate_password or none }}"
    enforce_internal_auth: "{{ qdrant_internal_login | bool }}"
    # Whoever has the password could have it fetch any address.
    enable_snapshot_url_recovery: false
    metrics_prefix: qdrant_
  cluster:
    enabled: true
    p2p:
      port: "{{ qdrant_cluster_port | int }}"
      enable_tls: true
  tls:
    cert: "{{ qdrant_tls_cert_file }}"
    key: "{{ qdrant_tls_key_file }}"
    ca_cert: "{{ qdrant_tls_ca_file }}"
    cert_ttl: 3600
__qdrant_files:
  - {path: "{{ __qdrant_settings_file | dirname }}", state: directory, group: "{{ __qdrant_user }}", mode: "0750"}
  - {path: "{{ __qdrant_settings_file }}", content: "{{ __qdrant_settings | to_nice_yaml(sort_keys=false) }}", group: "{{ __qdrant_user }}", mode: "0640"}
  - {path: "{{ qdrant_data_directory }}", state: directory, owner: "{{ __qdrant_user }}", group: "{{ __qdrant_user }}", mode: "0750"}
  - {path: "{{ __qdrant_unit }}", content: "{{ lookup('sutazai.platform.template', 'qdrant.service.j2') }}"}
# Read on first use if qdrant_artifact_sha256 is empty.
__qdrant_checksum_url: "https://api.github.com/repos/qdrant/qdrant/releases/tags/v{{ qdrant_version }}"
