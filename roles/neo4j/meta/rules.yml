---
rules:
  - holds: "{{ neo4j_artifact_sha256 is match('^((sha256:)?[0-9a-fA-F]{64})?$') }}"
    otherwise: >-
      neo4j_artifact_sha256 must be the SHA-256 checksum of {{ neo4j_artifact_file }} (64 hexadecimal digits), but is {{ neo4j_artifact_sha256 }}.
      Correct it, or leave it empty to use the publisher's checksum.
  - holds: "{{ neo4j_version is version('5.26', '>=') and neo4j_version is version('6', '<') }}"
    otherwise: neo4j_version must be a 5.x release, 5.26 or later, but is {{ neo4j_version }}.
  - holds: "{{ neo4j_password | length >= 16 }}"
    otherwise: neo4j_password must have at least 16 characters. Set a longer password.
  - holds: "{{ neo4j_heap_mb | int >= 256 }}"
    otherwise: neo4j_heap_mb must be at least 256, but is {{ neo4j_heap_mb }}.
  - holds: "{{ neo4j_cache_mb | int >= 16 }}"
    otherwise: neo4j_cache_mb must be at least 16, but is {{ neo4j_cache_mb }}.
  - holds: "{{ neo4j_heap_mb | int + neo4j_cache_mb | int < ansible_facts['memtotal_mb'] | default(1000000) | int }}"
    needs: facts
    otherwise: >-
      neo4j_heap_mb ({{ neo4j_heap_mb }}) plus neo4j_cache_mb ({{ neo4j_cache_mb }}) must be less than the host's memory
      ({{ ansible_facts['memtotal_mb'] | default('unknown') }} MiB). Lower one of the values.
  - holds: "{{ neo4j_port | int not in [__neo4j_local_port, __neo4j_local_http_port] }}"
    otherwise: neo4j_port must not be {{ __neo4j_local_port }} or {{ __neo4j_local_http_port }}, which Neo4j uses on 127.0.0.1. Choose another port.
  - holds: "{{ neo4j_https_port | int not in [__neo4j_local_port, __neo4j_local_http_port] }}"
    otherwise: neo4j_https_port must not be {{ __neo4j_local_port }} or {{ __neo4j_local_http_port }}, which Neo4j uses on 127.0.0.1. Choose another port.
  - holds: "{{ neo4j_data_directory is match('^/[^ ]+$') }}"
    otherwise: neo4j_data_directory must be an absolute path without spaces, but is {{ neo4j_data_directory }}.
  - holds: "{{ neo4j_edition == 'community' or neo4j_licence != 'none' }}"
    otherwise: >-
      neo4j_licence must be commercial or evaluation for Enterprise Edition, but is {{ neo4j_licence }}. Set it to the type of licence that you have from
      Neo4j.
  - holds: "{{ not __neo4j_clustered or neo4j_edition == 'enterprise' }}"
    otherwise: >-
      neo4j_members must have one or two hosts with Community Edition, but is {{ neo4j_members | join(', ') }}. Keep at most two hosts in the group
      neo4j, or set neo4j_edition to enterprise.
  - holds: "{{ not __neo4j_paired or neo4j_register_service }}"
    otherwise: neo4j_register_service must be true with a standby, because the primary's lock is in Consul. Add hosts to the group consul_servers.
  - holds: "{{ not __neo4j_paired or neo4j_settings | intersect(__neo4j_standby_fixed_settings) | length == 0 }}"
    otherwise: >-
      neo4j_settings must not set {{ neo4j_settings | intersect(__neo4j_standby_fixed_settings) | join(', ') }} with a standby. Remove the setting.
  - holds: "{{ not __neo4j_paired or neo4j_standby_port | int not in [neo4j_port | int, neo4j_https_port | int] }}"
    otherwise: neo4j_standby_port must differ from neo4j_port and neo4j_https_port, but is {{ neo4j_standby_port }}. Choose another port.
  - holds: "{{ neo4j_standby_lease_seconds | int >= 10 }}"
    otherwise: neo4j_standby_lease_seconds must be at least 10, but is {{ neo4j_standby_lease_seconds }}.
  - holds: "{{ neo4j_standby_max_lag_seconds | int >= 2 }}"
    otherwise: neo4j_standby_max_lag_seconds must be at least 2, but is {{ neo4j_standby_max_lag_seconds }}.
  - holds: "{{ not __neo4j_clustered or neo4j_edition != 'enterprise' or neo4j_members | length == 3 }}"
    otherwise: neo4j_members must have one or three hosts with Enterprise Edition, but is {{ neo4j_members | join(', ') }}. Change the group neo4j.
  - holds: "{{ neo4j_data_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      neo4j_data_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ neo4j_data_directory }}.
