---
rules:
  - holds: "{{ __envoy_gateway_rendered.files | length > 0 }}"
    otherwise: envoy_gateway_routes (by default gateway_routes) must define at least one route. See docs/lookup/gateway.md.
  - holds: "{{ inventory_hostname in envoy_gateway_members }}"
    otherwise: envoy_gateway_members ({{ envoy_gateway_members | join(', ') }}) must include {{ inventory_hostname }}. Add the host to the group gateways.
  - holds: "{{ envoy_gateway_artifact_sha256 is match('^(sha256:)?[0-9a-fA-F]{64}$') }}"
    otherwise: >-
      envoy_gateway_artifact_sha256 must be 64 hexadecimal digits, but is {{ envoy_gateway_artifact_sha256 or 'empty' }}. Set it to the SHA-256
      checksum of {{ envoy_gateway_artifact_file }}.
  - holds: "{{ [envoy_gateway_port, envoy_gateway_status_port, envoy_gateway_admin_port] | map('int') | unique | length == 3 }}"
    otherwise: >-
      envoy_gateway_port ({{ envoy_gateway_port }}), envoy_gateway_status_port ({{ envoy_gateway_status_port }}) and envoy_gateway_admin_port ({{
      envoy_gateway_admin_port }}) must all differ. Change the duplicate port.
  - holds: "{{ envoy_gateway_connections_maximum | int * 2 < envoy_gateway_open_files_limit | int }}"
    otherwise: >-
      envoy_gateway_open_files_limit ({{ envoy_gateway_open_files_limit }}) must be more than twice envoy_gateway_connections_maximum ({{
      envoy_gateway_connections_maximum }}). Raise the open file limit.
  - holds: "{{ envoy_gateway_drain_seconds | int > 0 }}"
    otherwise: envoy_gateway_drain_seconds must be greater than 0, but is {{ envoy_gateway_drain_seconds }}.
