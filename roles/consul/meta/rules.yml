---
rules:
  - holds: "{{ consul_servers | length % 2 == 1 }}"
    otherwise: >-
      consul_servers must have an odd number of hosts, but has {{ consul_servers | length }} ({{ consul_servers | join(', ') }}). Add a host to the
      group consul_servers, or remove one.
  - holds: "{{ consul_servers | length >= 3 or consul_removed_servers | length == 0 }}"
    otherwise: >-
      consul_servers must keep at least 3 hosts when {{ consul_removed_servers | join(', ') }} is removed, but has {{ consul_servers | length }}.
      Move hosts from the group consul_servers_removed back to consul_servers, or add new servers first.
  - holds: "{{ consul_servers | difference(groups['all']) | length == 0 }}"
    otherwise: >-
      consul_servers lists hosts that are not in the inventory: {{ consul_servers | difference(groups['all']) | join(', ') }}. Correct the names, or
      add the hosts to the inventory.
  - holds: "{{ consul_management_token is match('^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$') }}"
    otherwise: consul_management_token (by default platform_consul_management_token) must be a UUID. Generate one with uuidgen.
  - holds: "{{ consul_gossip_key is match('^[A-Za-z0-9+/]{43}=$') }}"
    otherwise: consul_gossip_key must be 32 Base64-encoded bytes. Generate a key with consul keygen.
  - holds: "{{ consul_autopilot_min_quorum | int <= consul_servers | length }}"
    otherwise: >-
      consul_autopilot_min_quorum is {{ consul_autopilot_min_quorum }}. Set it to at most the number of servers, which is {{ consul_servers | length
      }}.
  - holds: "{{ consul_artifact_sha256 is match('^((sha256:)?[0-9a-fA-F]{64})?$') }}"
    otherwise: >-
      consul_artifact_sha256 must be 64 hexadecimal digits, but is {{ consul_artifact_sha256 }}. Copy the checksum of {{ consul_artifact_file }}
      from HashiCorp's consul_{{ consul_version }}_SHA256SUMS.
