---
__consul_binary: /usr/local/bin/consul
__consul_versions: /opt/sutazai/consul
__consul_configuration: /etc/consul.d
__consul_data: /var/lib/consul
__consul_backup_directory: /var/lib/consul-snapshots
__consul_url: http://127.0.0.1:8500
__consul_architecture: "{{ {'aarch64': 'arm64'}.get(ansible_facts['architecture'] | default('x86_64'), 'amd64') }}"

# As published by HashiCorp (also in its Homebrew tap).
__consul_artifact_sha256:
  consul_1.22.7_linux_amd64.zip: fe25cecd8dd3552a8e5b0941cde1d79bb6004eac384aa45679dd1398f947201d
  consul_1.22.7_linux_arm64.zip: db54c5fb7c5ceaef97a38ca45dcc0f649ff592a48c73ab320e2d535c78e136cc
  consul_1.20.6_linux_amd64.zip: 37fc6f213a44c6db3a2b912966fb1415939e9b189ce1bc1eb07b7f87449a28c2
  consul_1.20.6_linux_arm64.zip: 96ba60faadde5d92f36d536818a6382159344983c79529015e5d991fd1199d4b

__consul_server: "{{ inventory_hostname in consul_servers }}"
# Consul takes no dots in the name of a node, so it is the first part of the host's. What is said to Consul has nodes; Ansible knows hosts.
__consul_node: "{{ inventory_hostname_short }}"
__consul_server_nodes: "{{ consul_servers | map('split', '.') | map('first') | list }}"
__consul_removed_hosts: "{{ dict(consul_removed_servers | map('split', '.') | map('first') | zip(consul_removed_servers)) }}"
__consul_removed_addresses: >-
  {{ dict(__consul_removed_hosts | zip(__consul_removed_hosts.values() | map('extract', hostvars, 'platform_address'))) }}

__consul_api_host: "{{ inventory_hostname | sutazai.platform.consul_server_for(consul_servers, groups) }}"

__consul_restart_paths:
  - "{{ __consul_binary }}"
  - "{{ __consul_configuration }}/consul.hcl"
  - /etc/systemd/system/consul.service
__consul_reload_paths:
  - "{{ __consul_configuration }}/tokens.json"
  - "{{ consul_tls_ca_file }}"
  - "{{ consul_tls_cert_file }}"

# Older releases have no token for DNS alone and no policy made for it: the token that they use for who brings none may read as much.
__consul_dns_has_token: "{{ consul_version is version('1.17', '>=') }}"
__consul_dns_policies:
  - name: dns
    description: What DNS may answer
    rules: |
      node_prefix "" { policy = "read" }
      service_prefix "" { policy = "read" }
      query_prefix "" { policy = "read" }

# Consul lets a snapshot be taken by whoever has acl:write, because it holds every token. So this token is as good as the
# management token; it is on the servers only, whose data holds all tokens anyway.
__consul_server_policies:
  - name: snapshot
    description: Take snapshots (needs acl:write, because they hold every token)
    rules: acl = "write"
  - name: prometheus
    description: Read metrics and discover targets
    rules: |
      agent_prefix "" { policy = "read" }
      node_prefix "" { policy = "read" }
      service_prefix "" { policy = "read" }

__consul_agent_token: "agent/{{ inventory_hostname }}"
__consul_host_tokens:
  - name: "{{ __consul_agent_token }}"
    description: "The agent of {{ inventory_hostname }}"
    node_identities: [{name: "{{ __consul_node }}", datacenter: "{{ consul_datacenter }}"}]
  - name: dns
    description: What DNS may answer
    policies: "{{ [] if __consul_dns_has_token else ['dns'] }}"
    templated_policies: "{{ ['builtin/dns'] if __consul_dns_has_token else [] }}"
__consul_server_tokens:
  - name: snapshot
    description: Take snapshots
    policies: [snapshot]
  - name: prometheus
    description: Read metrics and discover targets
    policies: [prometheus]
# Those that aren't one host's own.
__consul_shared_tokens: "{{ __consul_host_tokens[1:] + __consul_server_tokens }}"

__consul_gossip_files:
  - path: "{{ __consul_configuration }}/gossip.json"
    content: "{{ lookup('sutazai.platform.template', 'gossip.json.j2') }}"
    group: consul
    mode: "0640"

__consul_autopilot:
  cleanup_dead_servers: "{{ consul_autopilot_cleanup_dead_servers }}"
  last_contact_threshold: "{{ __consul_last_contact_threshold }}"
  max_trailing_logs: "{{ consul_autopilot_max_trailing_logs }}"
  min_quorum: "{{ consul_autopilot_min_quorum }}"
  server_stabilization_time: "{{ consul_autopilot_stabilization_seconds }}s"
# The same as a file has it. Counts when the cluster is first made; on a live one it is set through the API.
__consul_autopilot_file:
  cleanup_dead_servers: "{{ consul_autopilot_cleanup_dead_servers | bool }}"
  last_contact_threshold: "{{ __consul_last_contact_threshold }}"
  max_trailing_logs: "{{ consul_autopilot_max_trailing_logs | int }}"
  min_quorum: "{{ consul_autopilot_min_quorum | int }}"
  server_stabilization_time: "{{ consul_autopilot_stabilization_seconds | int }}s"
# Spelt as Consul prints it: 200ms, 1s, 1.2s.
__consul_last_contact_threshold: >-
  {%- set ms = consul_autopilot_last_contact_threshold_milliseconds | int -%}
  {{ ms ~ 'ms' if ms < 1000 else (((ms / 1000) | string | regex_replace('\.0$', '')) ~ 's') }}

# How long a server may have been off and still start; a year. Consul's own measure, from 1.15.3 on, is a week, after which a platform that was switched
# off stayed off.
__consul_rejoin_age: "{{ {'server_rejoin_age_max': '8760h'} if consul_version is version('1.15.3', '>=') else {} }}"

__consul_upstream_file: /etc/sutazai/resolv.upstream.conf
__consul_dns_servers_file: /run/consul-dns.conf
__consul_dns_resolver_script: /usr/local/lib/sutazai/consul-dns-resolver
__consul_dns_failover_script: /usr/local/lib/sutazai/consul-dns-failover
__consul_dns_failover_settings_file: /etc/sutazai/consul-dns-failover.json
__consul_dns_failover_settings:
  ca_file: "{{ consul_tls_ca_file }}"
  servers: >-
    {{ consul_servers | reject('eq', inventory_hostname) | map('extract', hostvars, 'platform_address') | list if consul_dns_failover | bool else [] }}
  servers_file: "{{ '' if __consul_host.uses_resolved else __consul_dns_servers_file }}"

# Who has left needs no token, unless it comes back as another machine.
__consul_removed_tokens: >-
  {{ [] if consul_replacing
     else consul_removed_servers | map('regex_replace', '^', 'agent/') | map('community.general.dict_kv', 'name')
          | map('combine', {'state': 'absent'}) | list }}

# In which play of playbooks/parts/restart/consul.yml this host's agent is restarted, if it is.
__consul_restart_turn: >-
  {{ 'none' if not __consul_service.restart_needed
     else ('client_alone' if consul_restart_alone else 'client') if not __consul_server
     else 'down' if not __consul_place.leader
     else 'joining' if __consul_node not in __consul_place.servers | map(attribute='name')
     else 'leader' if __consul_place.is_leader else 'follower' }}

# What tasks/restart.yml restarts is to be a server, and was a client so far.
__consul_joining: >-
  {{ __consul_server and __consul_before.leader | length > 0 and __consul_before.servers | length > 0
     and __consul_node not in __consul_before.servers | map(attribute='name') }}

# Those of live servers that the inventory has, by its names.
__consul_live_servers: >-
  {%- set hosts = [] -%}
  {%- for server in __consul_info.servers -%}
  {%- set _ = hosts.append(groups['all'] | select('match', (server.name | regex_escape) ~ '([.]|$)') | first | default(server.name)) -%}
  {%- endfor -%}
  {{ hosts }}

__consul_patroni_hosts: "{{ groups['postgresql'] | default([]) }}"
__consul_patroni_prefixes: >-
  {%- set prefixes = [] -%}
  {%- for member in __consul_patroni_hosts[:1] | map('extract', hostvars) -%}
  {%- set _ = prefixes.append('service/' ~ member.patroni_scope | default(member.platform_postgresql_scope) | default('postgresql') ~ '/') -%}
  {%- endfor -%}
  {{ prefixes }}
__consul_restore_upload: "{{ consul_restore_from is match('/') }}"
# Read on first use if consul_artifact_sha256 is empty.
__consul_checksum_url: "https://releases.hashicorp.com/consul/{{ consul_version }}/consul_{{ consul_version }}_SHA256SUMS"
